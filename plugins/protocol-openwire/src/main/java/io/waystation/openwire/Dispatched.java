package io.waystation.openwire;

import jakarta.jms.Message;

import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The messages that a consumer has been sent and has not settled. Acknowledgements name ranges of
 * them.
 */
final class Dispatched {
    /** Limits the doubt that one message causes if its client never acknowledges it. */
    private static final int SUSPECTED_MAX = 1_000;

    private final NavigableMap<Long, Entry> entries = new TreeMap<>();

    /** The messages that may be among the {@link #unidentified} ones. */
    private final Set<Entry> inDoubt = new HashSet<>();

    /** How many messages the client has acknowledged beyond those that are settled. */
    private int unidentified;

    /**
     * Any message up to this one may be waiting for its redelivery while the client continues, as
     * with {@code nonBlockingRedelivery}. Its age then does not show that it has been received.
     */
    private long lastUnorderedId;

    private final boolean reportsRecoveries;

    /** Whether the client may still receive, and count, the deliveries of a former socket. */
    private final boolean hasReconnected;

    private long firstId = Long.MAX_VALUE;
    private long lastId;
    private long lastAcknowledgedId;

    /** Creates the list of a client that may or may not {@link Negotiation#reportsRecoveries}. */
    Dispatched(boolean reportsRecoveries, boolean hasReconnected) {
        this.hasReconnected = hasReconnected;
        this.reportsRecoveries = reportsRecoveries;
    }

    static final class Entry {
        final long id;
        final MessageId messageId;
        final int priority;

        boolean hasBeenRolledBack;

        boolean hasReturnedCredit;

        /** The transaction that has acknowledged the message, if any. */
        @Nullable Work work;

        /** The transaction that has acknowledged it and failed, until the client reports that. */
        @Nullable Work failedWork;

        /** The last message that a client may have counted in its place. */
        long lastRivalId;

        Entry(long id, MessageId messageId, int priority) {
            this.priority = priority;
            this.id = id;
            this.messageId = messageId;
        }
    }

    Entry add(MessageId messageId, int priority) {
        Entry entry = new Entry(messageId.getBrokerSequenceId(), messageId, priority);
        entries.put(entry.id, entry);
        firstId = Math.min(firstId, entry.id);
        lastId = Math.max(lastId, entry.id);
        return entry;
    }

    void remove(Entry entry) {
        entries.remove(entry.id);
        inDoubt.remove(entry);
    }

    /** Returns whether an acknowledgement may have counted a message. */
    boolean isInDoubt(Entry entry) {
        return inDoubt.contains(entry);
    }

    boolean contains(long id) {
        return entries.containsKey(id);
    }

    long lastId() {
        return lastId;
    }

    Collection<Entry> all() {
        return entries.values();
    }

    /**
     * Returns the messages that an acknowledgement names; none if it ends with one that is unknown.
     */
    List<Entry> rangeOf(MessageAck ack) {
        Entry last = find(ack.getLastMessageId(), ack.getMessageCount() == 1);
        if (last == null) {
            return List.of();
        }
        Entry first =
                ack.getMessageCount() == 1 || ack.isIndividualAck()
                        ? last
                        : find(ack.getFirstMessageId(), false);
        long from = first == null ? 0 : Math.min(first.id, last.id);
        forgetBranchesBefore(from);
        return new ArrayList<>(
                entries.subMap(
                                from,
                                true,
                                first == null ? last.id : Math.max(first.id, last.id),
                                true)
                        .values());
    }

    /**
     * Returns the messages that are known to be received after an acknowledgement outside a
     * transaction, and that the caller must remove. A client may sort its prefetch by priority, but
     * names only its first message, its last, and their count. The others stay in doubt until the
     * counts leave no choice (docs/design/jms.md#openwire).
     */
    List<Entry> receivedBy(MessageAck ack) {
        int count = ack.getMessageCount();
        Entry last = find(ack.getLastMessageId(), count == 1);
        if (last == null) {
            return List.of();
        }
        if (isFormer(ack.getLastMessageId())) {
            // It was received before a reconnect, and other messages may precede it now.
            return List.of(last);
        }
        MessageId firstNamed = ack.getFirstMessageId();
        Entry first = count == 1 ? last : isFormer(firstNamed) ? null : find(firstNamed, false);
        if (first != null && !reportsRecoveries) {
            suspectRecovery(first, last, count);
        }
        lastAcknowledgedId = Math.max(lastAcknowledgedId, last.id);
        if (count == 1 && unidentified == 0) {
            return List.of(last);
        }
        // After a reconnect, the count can include messages that have not been dispatched here.
        int counted = unidentified + count;
        Set<Entry> received = certainlyReceived(first, last, counted);
        unidentified = first == null ? 0 : Math.max(0, counted - received.size());
        if (first != null && unidentified > 0) {
            doubt(first, last);
            inDoubt.removeAll(received);
        }
        int unsettled = entries.size() - received.size();
        if (unidentified > (reportsRecoveries ? inDoubt.size() : unsettled)) {
            // The count is wrong, so nothing follows from it.
            unidentified = 0;
        } else if (unidentified > 0 && unidentified == unsettled && !hasReconnected) {
            received.addAll(entries.values());
            unidentified = 0;
        }
        if (unidentified == 0) {
            inDoubt.clear();
        }
        return received.stream().sorted(Comparator.comparingLong(each -> each.id)).toList();
    }

    /**
     * Notes the messages that a client may have received between two others. One that was ahead of
     * the first is not among them: it has been counted before, or the client has dropped it.
     */
    private void doubt(Entry first, Entry last) {
        boolean mayHaveWaited = last.id <= lastUnorderedId;
        for (Entry each : entries.values()) {
            boolean precedesLast = each.id < last.id || each.priority > last.priority;
            boolean followsFirst = each.id > first.id || each.priority < first.priority;
            if (mayHaveWaited || (precedesLast && (followsFirst || each.id <= lastUnorderedId))) {
                inDoubt.add(each);
            }
        }
    }

    /**
     * Any acknowledgement that does not continue the previous one may follow an unreported
     * recovery. Even one that does may have counted another message instead of a recovered one: an
     * older one that is unacknowledged, or a later one of a higher priority, which shows once the
     * acknowledgements reach it.
     */
    private void suspectRecovery(Entry first, Entry last, int count) {
        Long nextId = entries.higherKey(lastAcknowledgedId);
        Collection<Entry> range =
                first.id > last.id
                        ? List.of()
                        : entries.subMap(first.id, true, last.id, true).values();
        boolean mayCountOlder =
                unidentified < SUSPECTED_MAX && entries.headMap(first.id).size() > unidentified;
        if (nextId == null || nextId != first.id || range.size() != count || mayCountOlder) {
            lastUnorderedId = lastId;
        } else if (count > 2) {
            int lowest = range.stream().mapToInt(each -> each.priority).min().orElseThrow();
            long lastRivalId = lastRivalAfter(last, lowest);
            range.forEach(each -> each.lastRivalId = lastRivalId);
        }
    }

    /** Returns the last of the later messages whose priority is above a given one, or 0. */
    private long lastRivalAfter(Entry entry, int priority) {
        return entries.tailMap(entry.id, false).reversed().values().stream()
                .filter(each -> each.priority > priority)
                .findFirst()
                .map(each -> each.id)
                .orElse(0L);
    }

    /** An older message was ahead of the last one in the client, unless its priority is lower. */
    private Set<Entry> certainlyReceived(@Nullable Entry first, Entry last, int countMax) {
        Set<Entry> named = new HashSet<>(List.of(last));
        if (first != null) {
            named.add(first);
        }
        boolean hasRecovered = entries.values().stream().anyMatch(each -> each.hasBeenRolledBack);
        if (first == null
                ? hasRecovered || !reportsRecoveries
                : hasRecovered && !(first.hasBeenRolledBack && isInOrder(first, last, countMax))) {
            lastUnorderedId = lastId;
        }
        Set<Entry> all = new HashSet<>(named);
        entries.headMap(last.id).values().stream()
                .filter(each -> first == null || each.id > first.id || inDoubt.contains(each))
                .filter(each -> each.priority >= last.priority)
                .filter(each -> each.id > lastUnorderedId && each.lastRivalId <= last.id)
                .forEach(all::add);
        return all.size() <= countMax ? all : named;
    }

    /**
     * Returns the messages that have certainly failed, given the range of an acknowledgement that
     * reports a failure. Others may have failed too.
     */
    List<Entry> failedBy(MessageAck ack, List<Entry> range) {
        if (ack.isRedeliveredAck()
                && (isFormer(ack.getFirstMessageId()) || isFormer(ack.getLastMessageId()))) {
            lastUnorderedId = lastId;
        }
        if (range.isEmpty()) {
            return range;
        }
        int count = ack.getMessageCount();
        boolean isReversed = !range.getLast().messageId.equals(ack.getLastMessageId());
        boolean wasOrdered = !isReversed && range.getLast().id > lastUnorderedId;
        if (!ack.isExpiredAck()
                && (isReversed || !isInOrder(range.getFirst(), range.getLast(), count))) {
            lastUnorderedId = lastId;
        }
        Entry newest = range.getLast();
        List<Entry> rolledBack = ack.isExpiredAck() ? List.of() : takeRolledBackWith(newest);
        if (rolledBack.size() == count) {
            return rolledBack;
        }
        // A client that sorts may have counted another message instead of one that it has skipped.
        boolean isExact =
                wasOrdered
                        && range.size() == count
                        && entries.lowerKey(range.getFirst().id) == null
                        && lastRivalAfter(newest, newest.priority) == 0;
        List<Entry> seen =
                range.stream()
                        .filter(each ->
                                isExact
                                        || each.hasBeenRolledBack
                                        || each.id == range.getFirst().id
                                        || each.priority >= newest.priority)
                        .toList();
        return seen.size() > count ? Stream.of(range.getFirst(), newest).distinct().toList() : seen;
    }

    /** A client that sorts has acknowledged each message of a transaction as it received it. */
    private List<Entry> takeRolledBackWith(Entry entry) {
        Work work = entry.failedWork;
        List<Entry> taken =
                work == null
                        ? List.of()
                        : entries.values().stream()
                                .filter(each -> work.equals(each.failedWork))
                                .toList();
        taken.forEach(each -> each.failedWork = null);
        return taken;
    }

    /** Returns whether a range is the oldest messages, and no priority can have reordered them. */
    private boolean isInOrder(Entry first, Entry last, int count) {
        return entries.lowerKey(first.id) == null
                && first.id <= last.id
                && entries.headMap(last.id, true).size() == count
                && entries.values().stream().allMatch(each -> each.priority == last.priority);
    }

    /**
     * An XA branch may be completed through another connection. The client has seen that once it no
     * longer names the branch's messages.
     */
    private void forgetBranchesBefore(long id) {
        for (Map.Entry<Long, Entry> oldest = entries.firstEntry();
                oldest != null && oldest.getKey() < id;
                oldest = entries.firstEntry()) {
            Work work = oldest.getValue().work;
            if (work == null || !work.hasLeft()) {
                return;
            }
            entries.remove(oldest.getKey());
        }
    }

    /** Returns whether an id names a delivery from before a reconnect. */
    private boolean isFormer(@Nullable MessageId id) {
        return id != null
                && (id.getBrokerSequenceId() < firstId || id.getBrokerSequenceId() > lastId);
    }

    /**
     * Finds a message by its delivery id. After a reconnect, the client names a redelivered one by
     * its earlier delivery.
     *
     * @param mayBeForgotten whether to restore a message of an XA branch, which has evidently been
     *     rolled back
     */
    private @Nullable Entry find(@Nullable MessageId messageId, boolean mayBeForgotten) {
        if (messageId == null) {
            return null;
        }
        long id = messageId.getBrokerSequenceId();
        Entry entry = entries.get(id);
        if (entry != null && entry.messageId.equals(messageId)) {
            return entry;
        }
        if (isFormer(messageId)) {
            return entries.values().stream()
                    .filter(each -> each.messageId.equals(messageId))
                    .findFirst()
                    .orElse(null);
        }
        if (entry != null || !mayBeForgotten) {
            return null;
        }
        Entry restored = add(messageId, Message.DEFAULT_PRIORITY);
        restored.hasReturnedCredit = true;
        return restored;
    }
}
