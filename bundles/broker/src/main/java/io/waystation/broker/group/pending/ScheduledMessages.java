package io.waystation.broker.group.pending;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.DueEntry;
import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PendingBytes;
import io.waystation.broker.group.state.PendingState;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lists and discards the scheduled messages of a topic, and discards those whose topic is gone for
 * good. Their index does not name the topic, so each step examines the next part of all of them.
 * Discarding also works on a full disk. Confined to the group's executor, except for {@link #step}.
 */
public final class ScheduledMessages implements GroupFeature {
    /** The value of {@link Page#next} after the last step. */
    public static final long END = -1;

    private static final Logger LOG = LoggerFactory.getLogger(ScheduledMessages.class);
    private static final int STEP_MESSAGES = 2_048;
    private static final int STEP_BYTES = 8 << 20;
    private static final int TICKS_PER_SWEEP = 10;

    private final Parts parts;
    private final SerialExecutor executor;
    private final CommandDispatcher dispatcher;
    private @Nullable Sweep sweep;
    private int ticks;

    /**
     * The components of the group that the feature depends on.
     *
     * @param onDiscarded receives the position of the newest discarded message
     */
    public record Parts(
            PendingState state,
            GroupView view,
            Overlay overlay,
            BatchPipeline pipeline,
            RemovalLog removals,
            LongConsumer onDiscarded) {}

    /**
     * A scheduled message.
     *
     * @param message in its stored format
     */
    public record Item(String topic, DueEntry due, ByteBuffer message) {}

    /**
     * The result of one step.
     *
     * @param items the topic's messages in the examined part, in the order in which they were sent
     * @param next the position at which the next step continues, or {@link #END}
     * @param total all of the topic's messages before this step; a lower bound unless counted
     * @param logEnd the position after which messages were sent later than this step
     */
    public record Page(
            List<Item> items,
            long next,
            PendingBytes.Tally total,
            boolean isCounted,
            long logEnd) {}

    public ScheduledMessages(Parts parts, SerialExecutor executor, CommandDispatcher dispatcher) {
        this.parts = parts;
        this.executor = executor;
        this.dispatcher = dispatcher;
    }

    /**
     * Examines the next scheduled messages in a range of log positions. Idempotent and thread-safe;
     * a replica that is not master refuses it.
     *
     * @param discardedBy the user who discards the topic's messages among them; null to keep them
     */
    public void step(
            String topic, long from, long to, @Nullable String discardedBy, Reply<Page> reply) {
        dispatcher.post(
                () -> {
                    PendingBytes bytes = parts.state.bytes();
                    bytes.startCounting(executor);
                    List<Item> items = new ArrayList<>();
                    long next = find(topic::equals, from, to, items);
                    long logEnd = parts.view.storeStatus().appliedPosition();
                    Page page = new Page(items, next, bytes.of(topic), bytes.isMeasured(), logEnd);
                    if (discardedBy != null) {
                        discard(items, RemovalCause.DISCARDED, discardedBy, reply.with(page));
                    } else {
                        reply.done(page);
                    }
                },
                reply);
    }

    /** Adds the messages of one step, and returns where the next one continues. */
    private long find(Predicate<String> topics, long from, long to, List<Item> found) {
        List<PendingState.IndexEntry> entries = new ArrayList<>();
        parts.state.scanIndex(
                from,
                entry ->
                        entry.due().position() < to
                                && entries.add(entry)
                                && entries.size() < STEP_MESSAGES);
        long bytes = 0;
        for (PendingState.IndexEntry entry : entries) {
            long position = entry.due().position();
            if (bytes >= STEP_BYTES) {
                return position;
            }
            if (entry.prefix() == StateKeys.TIMER && !parts.overlay.isEnded(position)) {
                bytes += entry.length();
                PendingMessage message = parts.state.message(StateKeys.TIMER, position);
                String topic = message == null ? null : message.topic();
                if (message != null && topic != null && topics.test(topic)) {
                    found.add(new Item(topic, entry.due(), message.message()));
                }
            }
        }
        return entries.size() < STEP_MESSAGES ? END : entries.getLast().due().position() + 1;
    }

    private void discard(List<Item> items, RemovalCause cause, String user, Completion completion) {
        if (!items.isEmpty()) {
            // After a message in the same record, the end of a due one would look like its
            // delivery.
            parts.pipeline.seal();
            parts.removals.add(
                    items.stream()
                            .collect(
                                    Collectors.groupingBy(
                                            Item::topic, TreeMap::new, Collectors.counting()))
                            .entrySet()
                            .stream()
                            .map(each ->
                                    new RemovalLog.Count(
                                            new Removal.Key(each.getKey(), cause, user),
                                            each.getValue(),
                                            each.getValue()))
                            .toList(),
                    items.size() * (PendingWriter.END_LENGTH + BatchRecord.ENTRY_HEADER_LENGTH));
            for (Item item : items) {
                PendingWriter.writeEnd(
                        parts.pipeline.open(PendingWriter.END_LENGTH),
                        EntryKind.TIMER_END,
                        item.due,
                        parts.overlay);
            }
            parts.onDiscarded.accept(items.getLast().due.position());
        }
        parts.pipeline.completeAfterCommit(completion);
    }

    @Override
    public void stop(Refusal refusal) {
        sweep = null;
    }

    @Override
    public void tick() {
        if (++ticks % TICKS_PER_SWEEP == 0 && sweep == null) {
            dispatcher.run(this::startSweep, _ -> {});
        }
    }

    private void startSweep() {
        PendingBytes bytes = parts.state.bytes();
        if (!parts.view.deletions().topics().isEmpty()) {
            bytes.startCounting(executor);
        }
        Set<String> gone =
                bytes.topics().stream()
                        .filter(topic -> bytes.of(topic).scheduled() > 0 && isGone(topic))
                        .collect(Collectors.toSet());
        if (bytes.isMeasured() && !gone.isEmpty()) {
            LOG.info("Discarding the scheduled messages of {}, whose deletion is final", gone);
            sweep = new Sweep(gone);
            sweep.done(0L);
        }
    }

    /** A topic that was created again, or that can be undeleted, still gets its messages. */
    private boolean isGone(String topic) {
        return parts.overlay.topic(topic) == null && parts.overlay.openEvenIfDeleted(topic) == null;
    }

    /** One pass over all scheduled messages. Each step follows the commit of the one before. */
    private final class Sweep implements Reply<Long> {
        private final Set<String> topics;

        Sweep(Set<String> topics) {
            this.topics = topics;
        }

        @Override
        public void done(Long next) {
            if (next == END) {
                sweep = null;
            } else {
                dispatcher.post(() -> continueAt(next), this);
            }
        }

        private void continueAt(long position) {
            Set<String> gone =
                    topics.stream()
                            .filter(ScheduledMessages.this::isGone)
                            .collect(Collectors.toSet());
            List<Item> items = new ArrayList<>();
            long next = find(gone::contains, position, Long.MAX_VALUE, items);
            discard(items, RemovalCause.TOPIC_DELETED, "", with(next));
        }

        @Override
        public void refused(Refusal refusal) {
            sweep = null;
        }
    }
}
