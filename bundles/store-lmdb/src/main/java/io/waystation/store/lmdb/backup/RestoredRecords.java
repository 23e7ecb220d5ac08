package io.waystation.store.lmdb.backup;

import io.waystation.internal.store.BackupRecords;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.index.FirstOffsets;
import io.waystation.store.lmdb.state.StateMeta;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.Consumer;

/** Reads what a {@link RestorePoint} would restore, without creating a store. Not thread-safe. */
final class RestoredRecords implements BackupRecords {
    private final RestorePoint point;
    private final @Nullable SnapshotReader snapshot;

    RestoredRecords(RestorePoint point) {
        this.point = point;
        snapshot = point.snapshot().map(Backup::snapshot).orElse(null);
    }

    @Override
    public void readState(Consumer<StateTable> reader) {
        if (snapshot != null) {
            StateMeta _ =
                    snapshot.readState((meta, table) -> {
                        reader.accept(table);
                        return meta;
                    });
        }
    }

    @Override
    public void visitChanges(Consumer<BatchRecord> visitor) {
        if (snapshot != null) {
            // The segments can be ahead of the state.
            StateMeta state = snapshot.state();
            long applied = state.end().position();
            snapshot.visitRecords(
                    state,
                    applied,
                    record -> {
                        if (record.endPosition() > applied) {
                            visitor.accept(record);
                        }
                    });
        }
        visitReplayed(visitor);
    }

    @Override
    public void visitMessages(int topicNumber, Consumer<BatchRecord.Entries> visitor) {
        StateMeta state = snapshot == null ? StateMeta.EMPTY : snapshot.state();
        Map<Long, Long> firstOffsets =
                snapshot == null
                        ? Map.of()
                        : snapshot.readState(
                                (_, table) -> FirstOffsets.ofTopic(table, topicNumber));
        Consumer<BatchRecord> messages =
                SnapshotReader.liveMessages(
                        state,
                        queue -> firstOffsets.getOrDefault(queue, 0L),
                        message -> {
                            if (MessageEntry.queue(message) >> Integer.SIZE == topicNumber) {
                                visitor.accept(message);
                            }
                        });
        if (snapshot != null) {
            snapshot.visitRecords(state, 0, messages);
        }
        visitReplayed(messages);
    }

    private void visitReplayed(Consumer<BatchRecord> visitor) {
        point.replay(frame -> {
            if (frame.kind() == FrameKind.RECORD) {
                visitor.accept(BatchRecord.of(frame.payload()));
            }
        });
    }
}
