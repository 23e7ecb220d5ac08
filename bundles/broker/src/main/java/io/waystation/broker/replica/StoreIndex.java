package io.waystation.broker.replica;

import io.waystation.broker.group.format.RecordMessages;
import io.waystation.broker.group.state.PurgedStore;
import io.waystation.broker.jms.session.TailMessages;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Indexes the messages of a quarantined store by sequence number, so that a page of messages can be
 * read without scanning the earlier ones. The log's messages come first, starting with the live
 * ones before its first frame. They are followed by the scheduled and half messages that retention
 * has moved to the state table. Damaged records are skipped and counted. Immutable once built.
 */
final class StoreIndex {
    private static final Logger LOG = LoggerFactory.getLogger(StoreIndex.class);
    private static final int CHECKPOINT_MESSAGES = 1_000;
    private static final int TOPICS_MAX = 1_000;

    private final RecordMessages reader = RecordMessages.ofWholeLog();

    /** Maps the number of a reclaimed record's first message to the record's position. */
    private final NavigableMap<Long, Long> reclaimedCheckpoints = new TreeMap<>();

    private long reclaimedMessages;

    /** Maps the number of a frame's first message, counted from the first frame, to its index. */
    private final NavigableMap<Long, Long> checkpoints = new TreeMap<>();

    private final SortedSet<String> topics = new TreeSet<>();
    private final LogBounds bounds;
    private long messages;
    private long jmsPayloads;
    private long damagedFrames;

    /**
     * Builds the index by reading the entire store.
     *
     * @throws CancellationException once {@code isCancelled} returns true
     */
    StoreIndex(GroupStore store, BooleanSupplier isCancelled) {
        isolateDamage(store, isCancelled);
        bounds = store.log().bounds();
        GroupStore visible = withoutPurged(store);
        for (long index = bounds.firstIndex(); index <= bounds.lastIndex(); index++) {
            check(isCancelled);
            LogFrame frame = frame(store.log(), index);
            if (frame == null) {
                damagedFrames++;
            } else if (frame.kind() == FrameKind.RECORD) {
                add(visible, frame);
            }
        }
        checkpoints.put(messages, bounds.lastIndex() + 1);
        // The frames are read first, because they can end earlier scheduled and half messages.
        damagedFrames +=
                store.visitReclaimed(
                        0,
                        record -> {
                            check(isCancelled);
                            reader.noteDeleted(visible, record);
                            addReclaimed(store, record);
                            return true;
                        });
        reader.readMoved(store, this::count);
        jmsPayloads += TailMessages.countBeforeLog(store);
    }

    private static GroupStore withoutPurged(GroupStore store) {
        try {
            return PurgedStore.load(store);
        } catch (StoreDamagedException unknown) {
            return store;
        }
    }

    private void addReclaimed(GroupStore store, BatchRecord record) {
        checkpoint(reclaimedCheckpoints, reclaimedMessages, record.position());
        List<KeptMessage> live = reader.readReclaimed(store, record);
        live.forEach(this::count);
        reclaimedMessages += live.size();
    }

    private static void checkpoint(NavigableMap<Long, Long> points, long number, long location) {
        if (points.isEmpty() || number - points.lastKey() >= CHECKPOINT_MESSAGES) {
            points.put(number, location);
        }
    }

    /**
     * Verifies the store's checksums before it is read, so that damaged pages are isolated. LMDB
     * can abort the process if it reads a damaged page.
     */
    private static void isolateDamage(GroupStore store, BooleanSupplier isCancelled) {
        try {
            for (StoreScrub scrub = store.scrub(); scrub.step() != StoreScrub.DONE; ) {
                check(isCancelled);
            }
        } catch (WaystationException e) {
            LOG.info("Reading the intact part of a retained store: {}", e.getMessage());
        }
    }

    private static void check(BooleanSupplier isCancelled) {
        if (isCancelled.getAsBoolean()) {
            throw new CancellationException();
        }
    }

    private void add(GroupStore visible, LogFrame frame) {
        checkpoint(checkpoints, messages, frame.index());
        BatchRecord record = BatchRecord.of(frame.payload());
        reader.noteDeleted(visible, record);
        reader.survey(record);
        reader.read(frame.term(), record).forEach(this::count);
        for (BatchRecord.Entries entries = record.entries(); entries.next(); ) {
            jmsPayloads += entries.kind() == EntryKind.JMS_PAYLOAD ? 1 : 0;
        }
    }

    private boolean count(KeptMessage message) {
        messages++;
        if (topics.size() < TOPICS_MAX) {
            topics.add(new StoredMessage().wrap(message.message(), 0).topic());
        }
        return true;
    }

    /** Reads a frame, or returns null if it is damaged. */
    static @Nullable LogFrame frame(MessageLog log, long index) {
        try {
            LogFrame frame = log.read(index);
            boolean isIntact =
                    frame != null
                            && (frame.kind() != FrameKind.RECORD
                                    || BatchRecord.of(frame.payload()).isIntact());
            return isIntact ? frame : null;
        } catch (WaystationException damaged) {
            return null;
        }
    }

    /** Reads the messages of the indexed store, starting with message number {@code from}. */
    void read(GroupStore store, long from, Predicate<KeptMessage> visitor) {
        long first = Math.max(0, from);
        if (first >= reclaimedMessages || readReclaimed(store, first, visitor)) {
            readFrames(store, Math.max(0, first - reclaimedMessages), visitor);
        }
    }

    /** Returns whether the visitor wants more messages. */
    private boolean readReclaimed(GroupStore store, long from, Predicate<KeptMessage> visitor) {
        Map.Entry<Long, Long> start = reclaimedCheckpoints.floorEntry(from);
        Predicate<KeptMessage> wanted = skipping(from - start.getKey(), visitor);
        boolean[] wantsMore = {true};
        store.visitReclaimed(
                start.getValue(),
                record ->
                        wantsMore[0] =
                                reader.readReclaimed(store, record).stream().allMatch(wanted));
        return wantsMore[0];
    }

    private static Predicate<KeptMessage> skipping(long count, Predicate<KeptMessage> visitor) {
        long[] seen = {0};
        return message -> seen[0]++ < count || visitor.test(message);
    }

    private void readFrames(GroupStore store, long from, Predicate<KeptMessage> visitor) {
        Map.Entry<Long, Long> start = checkpoints.floorEntry(from);
        Predicate<KeptMessage> wanted = skipping(from - start.getKey(), visitor);
        for (long index = start.getValue(); index <= bounds.lastIndex(); index++) {
            LogFrame frame = frame(store.log(), index);
            if (frame != null
                    && frame.kind() == FrameKind.RECORD
                    && !reader.read(frame.term(), BatchRecord.of(frame.payload())).stream()
                            .allMatch(wanted)) {
                return;
            }
        }
        reader.readMoved(store, wanted);
    }

    boolean hasJms() {
        return jmsPayloads > 0;
    }

    StoreSummary summary() {
        return new StoreSummary(
                bounds.lastTerm(),
                bounds.firstIndex(),
                bounds.lastIndex(),
                messages + jmsPayloads,
                List.copyOf(topics),
                damagedFrames == 0
                        ? ""
                        : damagedFrames + " damaged records cannot be exported or republished");
    }
}
