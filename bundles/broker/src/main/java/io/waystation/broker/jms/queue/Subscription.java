package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.policy.DestinationSettings;
import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.PackedTable;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsSetting;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A set of messages, each of which is delivered to one of several competing consumers. It
 * represents either a JMS queue or one subscription to a topic.
 */
public final class Subscription {
    private static final long EXCESS_MESSAGES_MAX = 10_000;
    private static final long EXCESS_BYTES_MAX = 64 << 20;

    /** The argument of {@link #admitOnly} that admits all consumers. */
    public static final long ANY_RANK = 0;

    /** The argument of {@link #admitOnly} that admits no consumer. */
    public static final long NO_RANK = -1;

    private final long id;
    private Destination destination;
    private final SubscriptionSpec spec;
    final Counters counters = new Counters();
    final Map<Selector, Cursor> cursors = new LinkedHashMap<>();

    /** The cursors by {@linkplain Cursor#keys index key}. */
    final Map<Long, Set<Cursor>> cursorsByKey = HashMap.newHashMap(1);

    /** Includes every cursor that is not {@linkplain Cursor#isExhausted exhausted}. */
    final Set<Cursor> activeCursors = LinkedHashSet.newLinkedHashSet(1);

    /** The runs of each priority that is in use. */
    final Map<Integer, PackedTable<QueuedMessage>> runs = HashMap.newHashMap(1);

    /**
     * A lower bound for the time at which this subscription's next scheduled message becomes due.
     */
    long nextDueMs = Long.MAX_VALUE;

    /** The time of the next check for expired messages. */
    long nextExpiryMs = Long.MAX_VALUE;

    List<DestinationPattern> sources = List.of();

    /** The topics that feed it now: its {@link #sources}, or those of a saved {@link #route}. */
    List<DestinationPattern> fedBy = List.of();

    @Nullable StoredRoute route;
    int consumers;

    // The room that the latest grant of credit has counted on.
    private long promisedMessages;
    private long promisedBytes;

    /** The value of the {@code OFFLINE} row, or 0 if there is none. */
    long offlineSinceMs;

    /** The messages that connections and XA branches hold, by sort key. */
    final NavigableMap<Long, QueuedMessage> held = new TreeMap<>();

    /** The sort keys of the messages that XA branches hold. */
    final Set<Long> inBranches = HashSet.newHashSet(0);

    private long admittedRank = ANY_RANK;
    private long reservedMessages;
    private long reservedBytes;
    private int awaitedCopies;

    Subscription(long id, Destination destination, SubscriptionSpec spec) {
        this.id = id;
        this.destination = destination;
        this.spec = spec;
    }

    public long id() {
        return id;
    }

    public Destination destination() {
        return destination;
    }

    /** Returns whether this subscription is deleted and can still be undeleted. */
    public boolean isDeleted() {
        return destination.isDeleted;
    }

    void moveTo(Destination other) {
        destination = other;
    }

    public SubscriptionSpec spec() {
        return spec;
    }

    /**
     * Returns the stored patterns of the other topics to which this has subscribed; see {@link
     * TopicSources}.
     */
    public List<DestinationPattern> sources() {
        return sources;
    }

    /** Returns the virtual route that feeds this queue, if any. */
    public @Nullable StoredRoute route() {
        return route;
    }

    public Counters counters() {
        return counters;
    }

    public int consumers() {
        return consumers;
    }

    /** Returns the cursors in which a consumer may find a message. */
    public Iterable<Cursor> activeCursors() {
        activeCursors.removeIf(Cursor::isExhausted);
        return activeCursors;
    }

    /** Restricts delivery to the exclusive consumer with the given rank. */
    public void admitOnly(long exclusiveRank) {
        admittedRank = exclusiveRank;
    }

    public long admittedRank() {
        return admittedRank;
    }

    /** Returns whether a consumer may receive messages. An ordinary consumer has the rank 0. */
    public boolean admits(long exclusiveRank) {
        return admittedRank == ANY_RANK || admittedRank == exclusiveRank;
    }

    /** Returns the number of messages held by connections and XA branches. */
    public long delivering() {
        return held.size();
    }

    /** Returns the number of messages that are ready for delivery. */
    public long available() {
        return counters.depth - counters.scheduled - held.size();
    }

    /** Records that a connection or an XA branch holds a message, also instead of the other. */
    public void addDelivering(QueuedMessage message, boolean isInBranch) {
        held.put(message.order(), message);
        if (isInBranch) {
            inBranches.add(message.order());
        } else if (!inBranches.isEmpty()) {
            inBranches.remove(message.order());
        }
    }

    public void removeDelivering(QueuedMessage message) {
        held.remove(message.order());
        if (!inBranches.isEmpty()) {
            inBranches.remove(message.order());
        }
    }

    /**
     * Reserves quota for uncommitted sends, so that their commit cannot fail. Negative arguments
     * release the reservation.
     */
    public void reserve(long messages, long bytes) {
        reservedMessages += messages;
        reservedBytes += bytes;
        destination.quota().add(bytes);
    }

    /** Changes the number of reserved messages whose transaction has already ended. */
    public void awaitCopies(int count) {
        awaitedCopies += count;
    }

    public boolean awaitsCopies() {
        return awaitedCopies > 0;
    }

    void addBytes(long bytes) {
        counters.bytes += bytes;
        destination.quota().add(bytes);
    }

    long usedBytes() {
        return counters.bytes + reservedBytes;
    }

    /**
     * Returns whether the given numbers of messages and bytes can be added without exceeding the
     * destination's limits.
     */
    public boolean hasRoomFor(long messages, long bytes) {
        DestinationSettings settings = destination.settings();
        return isWithin(counters.depth + reservedMessages + messages, settings.messagesMax())
                && isWithin(usedBytes() + bytes, settings.bytesMax());
    }

    /** Returns whether the given numbers of messages and bytes would fit if this were empty. */
    public boolean couldHold(long messages, long bytes) {
        DestinationSettings settings = destination.settings();
        return isWithin(messages, settings.messagesMax()) && isWithin(bytes, settings.bytesMax());
    }

    /** Returns whether a producer may add messages: there is room, or a policy will make it. */
    public boolean accepts(long messages, long bytes) {
        return hasRoomFor(messages, bytes)
                || (!whenFull().equals(JmsSetting.REFUSE)
                        && couldHold(reservedMessages + messages, reservedBytes + bytes));
    }

    /**
     * Returns whether messages that cannot wait may be added beyond the destination's limits. The
     * excess is bounded, or a client that closes after each send would void the limits.
     */
    public boolean acceptsAsExcess(long messages, long bytes) {
        return hasRoomFor(messages - EXCESS_MESSAGES_MAX, bytes - EXCESS_BYTES_MAX);
    }

    /** Notes how much may arrive on credit, even if the limits are lowered meanwhile. */
    public void promise(long messages, long bytes) {
        promisedMessages = messages;
        promisedBytes = bytes;
    }

    /** Takes a part of the promised room, and returns false if too little is left. */
    public boolean takePromised(long messages, long bytes) {
        boolean isCovered = messages <= promisedMessages && bytes <= promisedBytes;
        if (isCovered) {
            promise(promisedMessages - messages, promisedBytes - bytes);
        }
        return isCovered;
    }

    /** Returns whether the committed messages exceed the destination's limits. */
    public boolean isOverfull() {
        return !couldHold(counters.depth, counters.bytes);
    }

    /** Returns the choice of {@link JmsSetting#SLOW_SUBSCRIBER} that applies. */
    public String whenFull() {
        if (!isSubscriber()) {
            return JmsSetting.REFUSE;
        }
        DestinationSettings settings = destination.settings();
        return spec.key().isDurable()
                ? settings.slowDurableSubscriber()
                : settings.slowSubscriber();
    }

    /** Returns whether an application receives a topic's messages through this subscription. */
    boolean isSubscriber() {
        return !spec.isBridge()
                && !spec.isSchedule()
                && (!destination.address().isQueue() || !fedBy.isEmpty());
    }

    boolean isNearlyFull() {
        DestinationSettings settings = destination.settings();
        return isNear(counters.depth, settings.messagesMax())
                || isNear(counters.bytes, settings.bytesMax());
    }

    private static boolean isNear(long value, long limit) {
        return limit != 0 && SharedLimit.isNear(value, limit);
    }

    private static boolean isWithin(long value, long limit) {
        return limit == 0 || value <= limit;
    }
}
