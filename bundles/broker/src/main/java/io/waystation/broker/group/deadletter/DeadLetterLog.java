package io.waystation.broker.group.deadletter;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.format.DeadLetterMarks;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.OffsetRanges;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.metadata.OffsetWriter;
import io.waystation.broker.group.produce.SendEffect;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

/**
 * Records which dead letters are processed: those before the offset of a reserved consumer group,
 * the <em>reader</em>, and those in the queue's {@link DeadLetterMarks}. Each {@link QueueKey}
 * names the reader and a dead-letter queue. Thread-safe.
 */
public final class DeadLetterLog {
    /** The number of separate marked ranges in a queue beyond which callers must add none. */
    public static final int RANGES_MAX = 1_024;

    private final GroupStore store;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final OffsetWriter offsets;
    private final CommandDispatcher dispatcher;

    public DeadLetterLog(
            GroupStore store,
            Overlay overlay,
            BatchPipeline pipeline,
            OffsetWriter offsets,
            CommandDispatcher dispatcher) {
        this.store = store;
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.offsets = offsets;
        this.dispatcher = dispatcher;
    }

    /** Returns the applied offsets that are not pending. May read from disk. */
    public OffsetRanges processed(GroupView view, QueueKey key) {
        // Read the marks first: the record that deletes them has moved the offset beyond them.
        OffsetRanges marks = DeadLetterMarks.read(store.state(), key.queue());
        return processed(key, marks, view.offset(key.group(), key.queue()));
    }

    /** Includes the offsets that have no message, so that the reader's offset can pass them. */
    private OffsetRanges processed(QueueKey key, OffsetRanges marks, long offset) {
        QueueIndex queue = store.queue(key.queue());
        long start = Math.max(offset, queue.minOffset());
        OffsetRanges processed = new OffsetRanges().add(0, start).addAll(marks);
        for (QueueIndex.Hole gap = queue.holeFrom(start);
                gap != null;
                gap = queue.holeFrom(gap.end())) {
            processed.add(gap.start(), gap.end());
        }
        return processed;
    }

    /** Marks dead letters. Idempotent. */
    public void mark(QueueKey key, OffsetRanges letters, Completion completion) {
        dispatcher.post(
                () -> {
                    Marking marking = new Marking(key, letters);
                    marking.write(pipeline.open(marking.lengthMax()));
                    pipeline.complete(completion);
                },
                completion);
    }

    /** Returns an effect that marks dead letters, and refuses its send if one is already marked. */
    public SendEffect marking(QueueKey key, OffsetRanges letters) {
        return new Marking(key, letters);
    }

    private final class Marking implements SendEffect {
        private final QueueKey key;
        private final OffsetRanges letters;

        Marking(QueueKey key, OffsetRanges letters) {
            this.key = key;
            this.letters = letters;
        }

        OffsetRanges current() {
            return processed(key, overlay.deadLetterMarks(key.queue()), offsets.current(key));
        }

        @Override
        public int lengthMax() {
            return DeadLetterMarks.length(RANGES_MAX + letters.ranges().size())
                    + EntryCodec.textLength(key.group());
        }

        @Override
        public boolean isObsolete() {
            return current().intersects(letters);
        }

        @Override
        public void write(BatchBuilder batch) {
            OffsetRanges processed = current().addAll(letters);
            long firstPending = processed.firstAbsent(0);
            if (firstPending != offsets.current(key)) {
                offsets.write(batch, key, firstPending);
            }
            OffsetRanges marks = processed.after(firstPending);
            if (!marks.ranges().equals(overlay.deadLetterMarks(key.queue()).ranges())) {
                overlay.putDeadLetterMarks(key.queue(), marks, batch.nextPosition());
                int length = DeadLetterMarks.length(marks.ranges().size());
                DeadLetterMarks.encode(
                        batch.beginEntry(EntryKind.DEAD_LETTER_MARKS, EntryCodec.VERSION, length),
                        key.queue(),
                        marks);
                batch.endEntry();
            }
        }
    }
}
