package io.waystation.internal.call;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The calls for dead letters. One is pending until it is marked as processed, and is kept either
 * way.
 */
public final class DeadLetterCalls {
    public static final BrokerCall<None, Counts> COUNT =
            BrokerCall.of("deadLetters.count", None.class, Counts.class);
    public static final BrokerCall<Queue, Pending> PENDING =
            BrokerCall.of("deadLetters.pending", Queue.class, Pending.class);
    public static final BrokerCall<Mark, None> MARK =
            BrokerCall.of("deadLetters.mark", Mark.class, None.class);
    public static final BrokerCall<Range, Batch> PREVIEW =
            BrokerCall.of("deadLetters.preview", Range.class, Batch.class);
    public static final BrokerCall<Redeliver, Batch> REDELIVER =
            BrokerCall.of("deadLetters.redeliver", Redeliver.class, Batch.class);

    private DeadLetterCalls() {}

    /** The dead letters of each consumer group that has a dead-letter topic. */
    public record Counts(Map<String, Count> byGroup) {}

    /** A number of dead letters, and how many of them are pending. */
    public record Count(long total, long pending) {
        public Count plus(Count other) {
            return new Count(total + other.total, pending + other.pending);
        }
    }

    /** A queue of a consumer group's dead-letter topic. */
    public record Queue(String consumerGroup, int id) {}

    /** The exclusive end of each range of pending offsets, by its first offset. */
    public record Pending(SortedMap<Long, Long> ranges) {}

    /** Some offsets of a queue, without {@code to}. */
    public record Range(Queue queue, long from, long to) {
        public Range {
            Checks.require(from >= 0 && to > from, "the offset range must not be empty");
        }

        private AuditEntry audited(String action) {
            return new AuditEntry(
                    action,
                    queue.consumerGroup(),
                    "queueId=" + queue.id() + " offset=" + from + " endOffset=" + to);
        }
    }

    /** Marks dead letters as processed. Idempotent. */
    public record Mark(Range range) implements Audited {
        @Override
        public AuditEntry audit() {
            return range.audited("MARK_DEAD_LETTERS");
        }
    }

    /**
     * Delivers the first dead letters of a range again, to their consumer group only.
     *
     * @param marks whether to mark each atomically with its delivery. The call then fails with the
     *     response code {@code NO_MESSAGE} if one is already marked
     */
    public record Redeliver(Range range, boolean marks) implements Audited {
        @Override
        public AuditEntry audit() {
            return range.audited("REDELIVER_DEAD_LETTERS");
        }
    }

    /** What happens to the first dead letters of a range, and the offset at which to continue. */
    public record Batch(List<Outcome> outcomes, long next) {}

    /** How a dead letter reaches its group, or why it does not. Later releases may add routes. */
    public enum Route {
        /** Through the retry topic, which push consumers read. */
        PUSH,
        /** Through a POP retry topic, which POP and gRPC consumers read. */
        POP,
        /** Not at all: the members are pull consumers that do not read the retry topic. */
        PULL_CONSUMERS,
        /** Not at all: the members broadcast. */
        BROADCASTING,
        /** Not at all: no member is known, and nothing else shows how the group consumes. */
        UNKNOWN,
        /** Skipped: the message does not name its original topic. */
        NO_ORIGIN,
        /** Skipped: the group uses POP, and the original topic no longer exists. */
        TOPIC_DELETED;

        public boolean delivers() {
            return this == PUSH || this == POP;
        }
    }

    /** The number of dead letters from one original topic that take one route. */
    public record Outcome(String topic, Route route, long messages) {
        /** Adds up the outcomes of each route and topic. */
        public static List<Outcome> sum(List<Outcome> outcomes) {
            Map<String, Outcome> sums = new TreeMap<>();
            for (Outcome each : outcomes) {
                sums.merge(each.route + " " + each.topic, each, Outcome::plus);
            }
            return List.copyOf(sums.values());
        }

        private Outcome plus(Outcome other) {
            return new Outcome(topic, route, messages + other.messages);
        }
    }
}
