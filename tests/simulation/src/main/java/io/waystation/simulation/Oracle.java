package io.waystation.simulation;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.simulation.Violation.Rule;
import io.waystation.simulation.replication.CommittedLog;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The test oracle: a model of all committed messages, parsed from the records by their documented
 * format. Replies, reads and applied frames are compared with it.
 */
final class Oracle {
    private static final QueueIndex.Limits ALL =
            new QueueIndex.Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    private final CommittedLog log = new CommittedLog(this::committed);
    private final Map<Long, List<CommittedMessage>> queues = new TreeMap<>();
    private final Map<Long, CommittedMessage> byPosition = new HashMap<>();
    private final List<CommittedMessage> messages = new ArrayList<>();
    private final Set<Long> numbers = new HashSet<>();
    private final Set<Long> refused = new HashSet<>();

    /**
     * The number of the message stored at each queue offset. Includes messages that an unclean
     * election discarded.
     */
    private final Map<QueueOffset, Long> owners = new HashMap<>();

    /** The committed frames that unclean elections discarded, by index. */
    private final Map<Long, List<LogFrame>> discarded = new HashMap<>();

    private PendingMessageModel pending = new PendingMessageModel();
    private long lastStoreTimeMs;
    private long gapEnd;

    private record QueueOffset(long queue, long offset) {}

    CommittedLog log() {
        return log;
    }

    Map<Long, List<CommittedMessage>> queues() {
        return queues;
    }

    PendingMessageModel pending() {
        return pending;
    }

    /** Returns all messages in log order. */
    List<CommittedMessage> messages() {
        return messages;
    }

    long lastStoreTimeMs() {
        return lastStoreTimeMs;
    }

    long nextOffset(long queue) {
        List<CommittedMessage> messages = queues.getOrDefault(queue, List.of());
        return Math.max(gapEnd, messages.isEmpty() ? 0 : messages.getLast().offset() + 1);
    }

    /**
     * Discards the committed frames after {@code lastIndexKept}. They are remembered so that they
     * can be distinguished from later frames at the same indexes.
     */
    void discardAfter(long lastIndexKept) {
        for (long index = lastIndexKept + 1; index <= log.lastIndex(); index++) {
            recordDiscarded(log.frame(index));
        }
        log.truncateAfter(lastIndexKept);
        queues.clear();
        messages.clear();
        numbers.clear();
        pending = new PendingMessageModel();
        lastStoreTimeMs = 0;
        gapEnd = 0;
        log.records().forEach(this::committed);
    }

    /**
     * Records a log frame as discarded because it was committed by replicas that were not yet aware
     * of an unclean election.
     */
    void recordStaleCommit(LogFrame frame) {
        recordDiscarded(frame);
        forEachMessage(frame, this::claimOffsetAndPosition);
    }

    private void recordDiscarded(LogFrame frame) {
        discarded.computeIfAbsent(frame.index(), key -> new ArrayList<>()).add(frame);
    }

    boolean isDiscarded(LogFrame frame) {
        return discarded.getOrDefault(frame.index(), List.of()).contains(frame);
    }

    /** Checks that the message's offset and position were never assigned to another message. */
    private void claimOffsetAndPosition(CommittedMessage message) {
        long number = message.number();
        Long owner = owners.put(new QueueOffset(message.queue(), message.offset()), number);
        CommittedMessage before = byPosition.put(message.position(), message);
        Violation.unless(
                (owner == null || owner == number) && (before == null || before.number() == number),
                Rule.OFFSETS_ARE_DENSE,
                "message %s gets offset %s in queue %x, which message %s had",
                number,
                message.offset(),
                message.queue(),
                owner);
    }

    @Nullable CommittedMessage at(long position) {
        return byPosition.get(position);
    }

    boolean isStored(long number) {
        return numbers.contains(number);
    }

    /**
     * Records that the message with this number must never be stored, and checks that it has not
     * been.
     */
    void refuse(long number) {
        refused.add(number);
        Violation.unless(
                !numbers.contains(number),
                Rule.REFUSED_IS_NOT_STORED,
                "message %s was refused for good and is committed",
                number);
    }

    private void committed(BatchRecord record) {
        Violation.unless(
                record.storeTimeMs() >= lastStoreTimeMs,
                Rule.TIME_GOES_ON,
                "%s has store time %s after %s",
                record,
                record.storeTimeMs(),
                lastStoreTimeMs);
        lastStoreTimeMs = record.storeTimeMs();
        if (record.contains(EntryKind.HOLE)) {
            gapEnd = record.position();
        }
        Map<Long, StoredMessage> shown = new HashMap<>();
        forEachMessage(
                record,
                message -> {
                    add(message);
                    shown.put(message.number(), message.view());
                });
        pending.committed(record, shown);
    }

    private static void forEachMessage(BatchRecord record, Consumer<CommittedMessage> visitor) {
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            if (entries.kind() == EntryKind.MESSAGE) {
                visitor.accept(
                        new CommittedMessage(
                                MessageEntry.queue(entries),
                                MessageEntry.offset(entries),
                                entries.position(),
                                record.storeTimeMs(),
                                MessageEntry.message(entries.entry())));
            }
        }
    }

    private static void forEachMessage(LogFrame frame, Consumer<CommittedMessage> visitor) {
        if (frame.kind() == FrameKind.RECORD) {
            forEachMessage(BatchRecord.of(frame.payload()), visitor);
        }
    }

    /** Returns the numbers of the messages in a frame. */
    static List<Long> numbers(LogFrame frame) {
        List<Long> numbers = new ArrayList<>();
        forEachMessage(frame, message -> numbers.add(message.number()));
        return numbers;
    }

    private void add(CommittedMessage message) {
        List<CommittedMessage> queue =
                queues.computeIfAbsent(message.queue(), number -> new ArrayList<>());
        Violation.unless(
                message.offset() == nextOffset(message.queue()),
                Rule.OFFSETS_ARE_DENSE,
                "offset %s committed in queue %x where %s is next",
                message.offset(),
                message.queue(),
                nextOffset(message.queue()));
        long number = message.number();
        Violation.unless(
                numbers.add(number) && !refused.contains(number),
                Rule.REFUSED_IS_NOT_STORED,
                "message %s is committed twice, or was refused for good",
                number);
        Violation.unless(
                message.view().queueOffset() == message.offset()
                        && message.view().physicalOffset() == message.position()
                        && message.view().storeTimestamp() == message.storeTimeMs(),
                Rule.READ_IS_COMMITTED,
                "message %s tells clients another place or time than it has",
                number);
        claimOffsetAndPosition(message);
        queue.add(message);
        messages.add(message);
    }

    /** Checks that a frame that is about to be applied was committed. */
    void checkApplied(long index, @Nullable BatchRecord record) {
        boolean isCommitted = index <= log.lastIndex() && isSame(log.frame(index), record);
        Violation.unless(
                isCommitted
                        || discarded.getOrDefault(index, List.of()).stream()
                                .anyMatch(frame -> isSame(frame, record)),
                Rule.APPLIED_IS_COMMITTED,
                "what is applied at %s is not what was committed there, or nothing was",
                index);
    }

    private static boolean isSame(LogFrame frame, @Nullable BatchRecord applied) {
        boolean isRecord = frame.kind() == FrameKind.RECORD;
        return applied == null ? !isRecord : isRecord && applied.bytes().equals(frame.payload());
    }

    /**
     * Checks that a message returned to a reader matches a committed message, and returns that
     * committed message.
     */
    CommittedMessage checkRead(long offset, ByteBuffer shown) {
        CommittedMessage message = byPosition.get(CommittedMessage.view(shown).physicalOffset());
        if (message == null) {
            throw new Violation(
                    Rule.READ_IS_COMMITTED, "a reader saw offset " + offset + ", not committed");
        }
        Violation.unless(
                message.offset() == offset && message.bytes().equals(shown),
                Rule.READ_IS_COMMITTED,
                "a reader saw offset %s other than it was committed",
                offset);
        return message;
    }

    /**
     * Checks that each queue in the store returns all of its committed messages, starting at the
     * queue's minimum offset.
     */
    void checkQueues(GroupStore store) {
        queues.forEach((number, messages) -> {
            QueueIndex queue = store.queue(number);
            List<CommittedMessage> seen = new ArrayList<>();
            queue.read(
                    0,
                    ALL,
                    tags -> true,
                    (offset, message) -> seen.add(checkRead(offset, message)));
            long first = queue.minOffset();
            Violation.unless(
                    queue.nextOffset() == nextOffset(number)
                            && seen.equals(
                                    messages.stream()
                                            .filter(message -> message.offset() >= first)
                                            .toList()),
                    Rule.STATE_IS_REPLAY,
                    "queue %x shows %s messages from %s on, committed are %s",
                    number,
                    seen.size(),
                    first,
                    messages.size());
        });
    }
}
