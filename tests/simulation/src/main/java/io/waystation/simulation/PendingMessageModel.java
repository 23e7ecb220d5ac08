package io.waystation.simulation;

import io.waystation.simulation.Violation.Rule;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A reference model of the pending messages: scheduled messages that are not yet due, and half
 * messages of open transactions. It is built by parsing the committed log according to the
 * documented format. It checks that:
 *
 * <ul>
 *   <li>each message leaves the pending state exactly once;
 *   <li>the record that enqueues a message also removes it from the pending state;
 *   <li>no message is delivered before it is due;
 *   <li>a message is recalled, committed or rolled back only at its producer's request.
 * </ul>
 */
final class PendingMessageModel {
    private static final int TEXT_AT = 2 * Long.BYTES;
    private static final int QUEUE_AND_OFFSET = 2 * Long.BYTES;
    private static final int KEY_COUNT_AT = QUEUE_AND_OFFSET + Integer.BYTES;
    private static final int KEYS_AT = KEY_COUNT_AT + Integer.BYTES;

    private static final int TOPIC_NAME_AT = 2 + 5 * Integer.BYTES;

    private final Set<String> topics = new HashSet<>();
    private final Map<Long, PendingMessage> pending = new HashMap<>();
    private final Map<Long, Long> positionByNumber = new HashMap<>();
    private final Set<Long> commitsRequested = new HashSet<>();
    private final Set<Long> rollbacksRequested = new HashSet<>();
    private final Set<Long> recallsRequested = new HashSet<>();
    private int delivered;
    private int committed;
    private int discarded;

    /**
     * A pending scheduled or half message.
     *
     * @param dueMs the delivery time, or the time of the next transaction check
     * @param checks the number of transaction checks so far
     */
    record PendingMessage(
            boolean isHalf,
            String topic,
            long dueMs,
            long position,
            long number,
            long storeTimeMs,
            long checks) {
        private PendingMessage afterCheck(long nextMs, long checksNow) {
            return new PendingMessage(
                    isHalf, topic, nextMs, position, number, storeTimeMs, checksNow);
        }
    }

    /**
     * Returns whether the message with the given number was ever committed as a scheduled or half
     * message at the given log position.
     */
    boolean wasPending(long position, long number) {
        return Long.valueOf(position).equals(positionByNumber.get(number));
    }

    Collection<PendingMessage> all() {
        return pending.values();
    }

    /**
     * Returns whether a scheduled message that was due before the given time is still undelivered.
     */
    boolean isOverdue(long timeMs) {
        return pending.values().stream().anyMatch(each -> !each.isHalf && each.dueMs < timeMs);
    }

    /**
     * Returns three counts: delivered scheduled messages, committed transactions and discarded
     * transactions.
     */
    List<Integer> counts() {
        return List.of(delivered, committed, discarded);
    }

    /** Records that a producer requested the recall of a scheduled message. */
    void recordRecallRequest(long number) {
        recallsRequested.add(number);
    }

    /** Records that a producer requested the commit or rollback of a half message. */
    void recordEndRequest(long position, boolean isCommit) {
        (isCommit ? commitsRequested : rollbacksRequested).add(position);
    }

    /**
     * Applies a committed record to the model and checks it.
     *
     * @param enqueued the messages that the record enqueues, by number
     */
    void committed(BatchRecord record, Map<Long, StoredMessage> enqueued) {
        Set<Long> ended = new HashSet<>();
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            switch (entries.kind()) {
                case EntryKind.TIMER, EntryKind.HALF -> add(record, entries);
                case EntryKind.TIMER_END, EntryKind.HALF_END ->
                        ended.add(end(record, entries, enqueued));
                case EntryKind.TOPIC -> topic(entries.body());
                case EntryKind.HALF_CHECK -> check(record, entries.body());
                default -> {
                    // Other entry kinds do not affect pending messages.
                }
            }
        }
        enqueued.keySet()
                .forEach(number ->
                        Violation.unless(
                                ended.contains(number) || !positionByNumber.containsKey(number),
                                Rule.WAITS_UNSEEN,
                                "message %s is enqueued while still pending",
                                number));
    }

    private void topic(ByteBuffer body) {
        boolean isDeleted = (body.get(1) & 1) != 0;
        byte[] name = new byte[body.getShort(TOPIC_NAME_AT)];
        body.get(TOPIC_NAME_AT + Short.BYTES, name);
        String text = new String(name, StandardCharsets.UTF_8);
        if (isDeleted) {
            topics.remove(text);
        } else {
            topics.add(text);
        }
    }

    private void add(BatchRecord record, BatchRecord.Entries entry) {
        ByteBuffer body = entry.body();
        int entryAt = TEXT_AT + Short.BYTES + body.getShort(TEXT_AT);
        int messageAt = entryAt + KEYS_AT + body.getShort(entryAt + KEY_COUNT_AT) * Long.BYTES;
        StoredMessage message = CommittedMessage.view(body.position(messageAt).slice());
        long number = message.body().getLong(0);
        PendingMessage added =
                new PendingMessage(
                        entry.kind() == EntryKind.HALF,
                        message.topic(),
                        body.getLong(0),
                        entry.position(),
                        number,
                        record.storeTimeMs(),
                        0);
        pending.put(added.position, added);
        Violation.unless(
                positionByNumber.put(number, added.position) == null,
                Rule.REFUSED_IS_NOT_STORED,
                "message %s waits twice",
                number);
    }

    private long end(
            BatchRecord record, BatchRecord.Entries entry, Map<Long, StoredMessage> enqueued) {
        long dueMs = entry.body().getLong(0);
        long position = entry.body().getLong(Long.BYTES);
        PendingMessage ending = pending.remove(position);
        boolean isHalf = entry.kind() == EntryKind.HALF_END;
        if (ending == null || ending.isHalf != isHalf || ending.dueMs != dueMs) {
            throw new Violation(
                    Rule.WAITS_UNSEEN,
                    "the pending message at " + position + " is ended, and is " + ending);
        }
        StoredMessage message = enqueued.get(ending.number);
        if (isHalf) {
            endHalf(record, ending, message);
        } else {
            endTimer(record, ending, message);
        }
        return ending.number;
    }

    private void endTimer(
            BatchRecord record, PendingMessage ending, @Nullable StoredMessage message) {
        if (message == null) {
            Violation.unless(
                    recallsRequested.contains(ending.number) || !topics.contains(ending.topic),
                    Rule.WAITS_UNSEEN,
                    "message %s was recalled without a request",
                    ending.number);
        } else {
            delivered++;
            Violation.unless(
                    record.storeTimeMs() >= ending.dueMs,
                    Rule.WAITS_UNSEEN,
                    "message %s is delivered %s ms before its time",
                    ending.number,
                    ending.dueMs - record.storeTimeMs());
        }
    }

    private void endHalf(
            BatchRecord record, PendingMessage ending, @Nullable StoredMessage message) {
        boolean isDiscarded =
                message != null && message.topic().equals(Incarnation.DISCARDED_TRANSACTIONS_TOPIC);
        if (isDiscarded) {
            discarded++;
            long ageMs = record.storeTimeMs() - ending.storeTimeMs;
            Violation.unless(
                    ending.checks == Incarnation.CHECKS_MAX || ageMs > Incarnation.HALF_AGE_MS_MAX,
                    Rule.WAITS_UNSEEN,
                    "half message %s is given up after %s checks",
                    ending.number,
                    ending.checks);
        } else {
            committed += message == null ? 0 : 1;
            Violation.unless(
                    (message == null ? rollbacksRequested : commitsRequested)
                            .contains(ending.position),
                    Rule.WAITS_UNSEEN,
                    "half message %s ends with an outcome that was not requested",
                    ending.number);
        }
    }

    private void check(BatchRecord record, ByteBuffer body) {
        long dueMs = body.getLong();
        PendingMessage half = pending.get(body.getLong());
        if (half == null || !half.isHalf || half.dueMs != dueMs) {
            throw new Violation(
                    Rule.WAITS_UNSEEN, "invalid transaction check of " + half + ", due " + dueMs);
        }
        PendingMessage checked = half.afterCheck(body.getLong(), body.getLong());
        Violation.unless(
                checked.checks == half.checks + 1 && checked.checks <= Incarnation.CHECKS_MAX,
                Rule.WAITS_UNSEEN,
                "check %s of half message %s comes after check %s",
                checked.checks,
                half.number,
                half.checks);
        Violation.unless(
                record.storeTimeMs() >= dueMs,
                Rule.WAITS_UNSEEN,
                "half message %s is checked too early",
                half.number);
        pending.put(half.position, checked);
    }
}
