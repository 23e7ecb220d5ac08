package io.waystation.simulation.retention;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.PopReceipt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the users have been told and have asked for. It knows nothing of positions, plans or holds,
 * so it cannot share the broker's mistakes. Times are true times, whatever a broker's clock says.
 */
final class Model {
    static final long GROUP_AGE_MS = 40 * 60_000;

    /** A new reader may choose where it starts in other broker groups for this long. */
    static final long SETTLING_MS = 90_000;

    /** A name that was just deleted settles later, because its old readers must not return. */
    static final long RECREATED_SETTLING_MS = 7 * 60_000;

    /** A topic has waited for a silent broker group for long enough to say so after this time. */
    static final long SILENCE_MS = 45_000;

    final List<Message> messages = new ArrayList<>();
    final Map<String, Topic> topics = new TreeMap<>();
    private final Map<String, Limits> limits = new HashMap<>();
    long nowMs;

    /** Whether an operator has set {@link #GROUP_AGE_MS}. Otherwise the defaults apply. */
    final boolean hasGroupAge;

    Model(boolean hasGroupAge) {
        this.hasGroupAge = hasGroupAge;
    }

    record Queue(int broker, int id) {}

    /** An acknowledged message. */
    static final class Message {
        final int id;
        final int broker;
        final long dueMs;
        Topic topic;

        /** Null while the message is scheduled. */
        Queue queue;

        long offset;
        long position;
        long bytes;
        long storedAfterMs;
        long observedMs;
        long mayBeDueMs;
        boolean isRemovalRequested;
        boolean isGone;

        Message(int id, int broker, Topic topic, long dueMs) {
            this.id = id;
            this.broker = broker;
            this.topic = topic;
            this.dueMs = dueMs;
        }

        @Override
        public String toString() {
            return "message %d of %s at %s@%d".formatted(id, topic.name, queue, offset);
        }
    }

    /** One life of a topic, from its creation to its deletion. */
    static final class Topic {
        final String name;
        final Map<String, Reader> readers = new TreeMap<>();

        /** The number under which each broker group knows it. */
        final Map<Integer, Integer> numbers = new TreeMap<>();

        final Map<Queue, Long> ends = new HashMap<>();

        /** The readers that were deleted, and can be undeleted for a day. */
        final List<Reader> deletedReaders = new ArrayList<>();

        /** For each broker group, those that have been down since the topic was created there. */
        final Map<Integer, Set<Integer>> awaited = new HashMap<>();

        final Map<Integer, Long> createdMs = new HashMap<>();

        /**
         * How far a JMS link has imported each queue of the first broker group; null without one.
         */
        Map<Queue, Long> imported;

        boolean isDeleted;

        boolean isLinked(int broker) {
            return imported != null && broker == 0;
        }

        boolean waitsIn(int broker) {
            return !awaited.getOrDefault(broker, Set.of()).isEmpty();
        }

        Topic(String name) {
            this.name = name;
        }
    }

    static final class Reader {
        /** The messages before these offsets were received, or skipped when it chose its start. */
        final Map<Queue, Long> offsets = new HashMap<>();

        final Map<Message, PopReceipt> unacknowledged = new LinkedHashMap<>();

        /** The broker groups in which it has committed. */
        final Set<Integer> homes = new TreeSet<>();

        /** The broker groups that have been running together with one of those. */
        final Set<Integer> told = new TreeSet<>();

        /** When it last asked for a start in each broker group that it had not committed in. */
        final Map<Integer, Long> arrivedMs = new HashMap<>();

        long settledMs;
        long deletedMs;

        boolean isKnownIn(int broker) {
            return homes.contains(broker) || told.contains(broker);
        }

        boolean hasReceived(Message message) {
            return message.offset < offsets.getOrDefault(message.queue, 0L);
        }

        boolean needs(Message message) {
            return !hasReceived(message) || unacknowledged.containsKey(message);
        }

        /** Forgets a broker group that no longer has the topic. */
        void leave(int broker) {
            offsets.keySet().removeIf(queue -> queue.broker == broker);
            unacknowledged.keySet().removeIf(message -> message.broker == broker);
            homes.remove(broker);
        }
    }

    /** The limits that the operator last named for a topic; null where there is none. */
    final class Limits {
        Long ageMs;
        Long bytes;
        Long consumedAgeMs;
        Long quotaBytes;
        boolean hasOwnRetention;
        boolean hasOwnQuota;

        /** Returns the age at which unread messages leave. */
        long unreadAgeMs() {
            return ageMs != null
                    ? ageMs
                    : consumedAgeMs != null || !hasGroupAge ? Long.MAX_VALUE : GROUP_AGE_MS;
        }
    }

    Limits limits(String topic) {
        return limits.computeIfAbsent(topic, _ -> new Limits());
    }

    /** Changes one limit, and no other. A topic's own policy takes precedence over a pattern. */
    void setLimit(String topic, boolean isOwnPolicy, String limit, long value) {
        Limits of = limits(topic);
        if (limit.equals("quota")) {
            of.quotaBytes = isOwnPolicy || !of.hasOwnQuota ? Long.valueOf(value) : of.quotaBytes;
            of.hasOwnQuota |= isOwnPolicy;
        } else if (isOwnPolicy || !of.hasOwnRetention) {
            of.hasOwnRetention = isOwnPolicy;
            switch (limit) {
                case "age" -> of.ageMs = value;
                case "size" -> of.bytes = value;
                default -> of.consumedAgeMs = value;
            }
        }
    }

    /**
     * Returns whether rule 1 allows a message to leave now.
     *
     * @param isDiskFilling whether the disk may be short of space, to which an undelete yields
     */
    boolean mayLeave(Message message, boolean isDiskFilling) {
        if (message.topic.isDeleted) {
            return true;
        }
        if (awaitsImport(message)) {
            return false;
        }
        Limits of = limits(message.topic.name);
        boolean exceedsSize = of.bytes != null && bytesFrom(message) > of.bytes * 15 / 16;
        if (message.isRemovalRequested || message.queue == null) {
            // It may have been delivered, and displaced by later ones, between two observations.
            return message.isRemovalRequested || (exceedsSize && nowMs >= message.mayBeDueMs);
        }
        List<Reader> deleted = isDiskFilling ? List.of() : deletedReadersOf(message);
        return exceedsSize
                || isExpired(message, deleted)
                || (deleted.isEmpty() && isConsumed(message) && !isPromised(message));
    }

    boolean awaitsImport(Message message) {
        return message.queue != null
                && message.topic.isLinked(message.broker)
                && message.offset >= message.topic.imported.getOrDefault(message.queue, 0L);
    }

    /** What a deleted reader left unread stops aging. */
    private boolean isExpired(Message message, List<Reader> deleted) {
        long untilMs =
                deleted.stream()
                        .mapToLong(reader -> reader.deletedMs)
                        .filter(deletedMs -> message.observedMs <= deletedMs)
                        .min()
                        .orElse(nowMs);
        return untilMs - message.storedAfterMs >= unreadAgeMs(message);
    }

    /** Retries stay for as long as any topic from which they may come. */
    private long unreadAgeMs(Message message) {
        long ageMs = limits(message.topic.name).unreadAgeMs();
        if (!message.topic.name.equals(World.RETRIES)) {
            return ageMs;
        }
        for (Topic topic : topics.values()) {
            Reader reader = topic.readers.get(World.RETRYING);
            Limits of = limits(topic.name);
            boolean isOrigin =
                    reader != null
                            && (topic.numbers.containsKey(message.broker)
                                    ? reader.homes.contains(message.broker)
                                    : reader.told.contains(message.broker));
            boolean losesBySize = of.bytes != null && of.bytes < ModelledBroker.DISK_BYTES;
            if (isOrigin && !topic.isDeleted && !losesBySize) {
                ageMs = Math.max(ageMs, of.unreadAgeMs());
            }
        }
        return ageMs;
    }

    private List<Reader> deletedReadersOf(Message message) {
        return message.topic.deletedReaders.stream()
                .filter(reader -> nowMs - reader.deletedMs < Deletion.WINDOW_MS)
                .filter(reader -> reader.homes.contains(message.broker) && reader.needs(message))
                .toList();
    }

    private boolean isConsumed(Message message) {
        Topic topic = message.topic;
        return (!topic.readers.isEmpty() || topic.isLinked(message.broker))
                && !topic.waitsIn(message.broker)
                && !isOwed(message);
    }

    private boolean isPromised(Message message) {
        Limits of = limits(message.topic.name);
        Long promisedMs = of.consumedAgeMs != null ? of.consumedAgeMs : of.ageMs;
        return promisedMs != null && nowMs - message.storedAfterMs < promisedMs;
    }

    /** Returns whether a reader has yet to consume a queued message. */
    boolean isOwed(Message message) {
        return message.topic.readers.values().stream()
                .anyMatch(reader -> reader.isKnownIn(message.broker) && reader.needs(message));
    }

    private long bytesFrom(Message first) {
        return present(first.broker).stream()
                .filter(each ->
                        each.topic == first.topic
                                && (first.queue == null
                                        || (each.queue != null && each.position >= first.position)))
                .mapToLong(each -> each.bytes)
                .sum();
    }

    List<Message> present(int broker) {
        return messages.stream().filter(each -> each.broker == broker && !each.isGone).toList();
    }
}
