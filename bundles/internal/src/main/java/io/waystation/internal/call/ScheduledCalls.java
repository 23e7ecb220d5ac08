package io.waystation.internal.call;

import java.util.List;

/** The calls that examine a topic's scheduled messages, one bounded step at a time. */
public final class ScheduledCalls {
    public static final BrokerCall<Scan, Page> LIST =
            BrokerCall.of("scheduled.list", Scan.class, Page.class);
    public static final BrokerCall<Discard, Step> DISCARD =
            BrokerCall.of("scheduled.discard", Discard.class, Step.class);

    /** The most messages that a page lists. */
    public static final int LISTED_MAX = 100;

    private ScheduledCalls() {}

    /** The messages of a topic in a range of log positions, without its end. */
    public record Scan(String topic, long from, long to) {
        public Scan {
            Checks.require(from >= 0 && to >= 0, "a position must not be negative");
        }
    }

    /** Discards the first messages of a scan permanently. */
    public record Discard(Scan scan, String user) implements Audited {
        public Discard {
            Checks.user(user);
        }

        @Override
        public AuditEntry audit() {
            return RetentionCalls.audited(
                    "discardScheduled", scan.topic(), "position=" + scan.to());
        }
    }

    /**
     * A scheduled message. Times are in epoch ms.
     *
     * @param id the id that the producer gave it; empty if it has none
     */
    public record Message(
            String brokerGroup, String id, long dueAtMs, long storedAtMs, long bytes) {}

    /**
     * The first messages of a scan.
     *
     * @param next the position at which the scan continues; negative at its end
     * @param messages all scheduled messages of the topic; a lower bound unless {@code isCounted},
     *     as are their {@code bytes}
     * @param logEnd the position after which messages were sent later than this step
     */
    public record Page(
            List<Message> listed,
            long next,
            long messages,
            long bytes,
            boolean isCounted,
            long logEnd) {}

    /** What one step has discarded. {@code next} is as in a {@link Page}. */
    public record Step(long messages, long bytes, long next) {}
}
