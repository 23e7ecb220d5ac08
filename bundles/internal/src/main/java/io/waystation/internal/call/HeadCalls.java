package io.waystation.internal.call;

import java.util.List;

/**
 * The calls about heads. A head is the oldest message of a queue that a consumer group subscribes
 * to and has not finished.
 */
public final class HeadCalls {
    /** Lists the heads of one consumer group. */
    public static final BrokerCall<Reader, Heads> LIST =
            BrokerCall.of("heads.list", Reader.class, Heads.class);

    /** Lists the consumer groups that have a head. */
    public static final BrokerCall<None, Delays> DELAYS =
            BrokerCall.of("heads.delays", None.class, Delays.class);

    /** Moves a head to the dead letters. Fails with {@code NO_MESSAGE} for any other message. */
    public static final BrokerCall<Skip, None> SKIP =
            BrokerCall.of("heads.skip", Skip.class, None.class);

    /**
     * Makes a group's unacknowledged POP messages in a queue visible. Fails with {@code NO_MESSAGE}
     * if there are none.
     */
    public static final BrokerCall<Release, None> RELEASE =
            BrokerCall.of("heads.release", Release.class, None.class);

    public record Reader(String group) {}

    public record Heads(List<Position> positions) {}

    /**
     * The head of one queue.
     *
     * @param consumer the client id of the queue's only reader; empty if it has none, or several
     */
    public record Position(
            String topic, int queueId, long offset, long storedAtMs, String consumer) {}

    public record Delays(List<Delay> groups) {}

    /**
     * The age of a consumer group's oldest head.
     *
     * @param members their number; -1 while they may be reconnecting after an election
     */
    public record Delay(String group, long delayMs, int members) {}

    public record Skip(String group, String topic, int queueId, long offset) implements Audited {
        @Override
        public AuditEntry audit() {
            return new AuditEntry(
                    "SKIP_MESSAGE",
                    group + " " + topic,
                    "queueId=" + queueId + " offset=" + offset);
        }
    }

    public record Release(String group, String topic, int queueId) implements Audited {
        @Override
        public AuditEntry audit() {
            return new AuditEntry("RELEASE_MESSAGES", group + " " + topic, "queueId=" + queueId);
        }
    }

    private HeadCalls() {}
}
