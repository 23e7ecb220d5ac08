package io.waystation.internal.call;

import java.util.List;
import java.util.Map;

/** The calls for the retention of a whole broker group. A change responds with the new state. */
public final class RetentionCalls {
    public static final BrokerCall<None, RetentionReport> STATUS =
            BrokerCall.of("retention.status", None.class, RetentionReport.class);
    public static final BrokerCall<Release, RetentionReport> RELEASE =
            BrokerCall.of("retention.release", Release.class, RetentionReport.class);
    public static final BrokerCall<Resume, RetentionReport> RESUME =
            BrokerCall.of("retention.resume", Resume.class, RetentionReport.class);
    public static final BrokerCall<Confirm, RetentionReport> CONFIRM =
            BrokerCall.of("retention.confirm", Confirm.class, RetentionReport.class);
    public static final BrokerCall<Limits, Loss> PREVIEW_LIMITS =
            BrokerCall.of("retention.previewLimits", Limits.class, Loss.class);
    public static final BrokerCall<TopicName, Removals> REMOVALS =
            BrokerCall.of("retention.removals", TopicName.class, Removals.class);

    private RetentionCalls() {}

    /** Deletes the oldest messages, at most up to a {@link RetentionReport#releasePosition}. */
    public record Release(long position, String user) implements Audited {
        public Release {
            Checks.user(user);
        }

        @Override
        public AuditEntry audit() {
            return audited("release", "", "position=" + position);
        }
    }

    /** Confirms the master's clock, which ends a pause of age-based retention. */
    public record Resume() implements Audited {
        @Override
        public AuditEntry audit() {
            return audited("resume", "", "");
        }
    }

    /** Accepts the limits that were lowered without a request. */
    public record Confirm() implements Audited {
        @Override
        public AuditEntry audit() {
            return audited("confirm", "", "");
        }
    }

    /** New values of group options or settings, by key. An empty value removes an option. */
    public record Limits(Map<String, String> changes) {}

    /**
     * The unread messages that lower limits would delete now.
     *
     * @param backlogs their topics and consumer groups, as English text
     */
    public record Loss(long messages, String backlogs) {}

    /**
     * The messages that one broker group has removed for one reason. Times are in epoch ms.
     *
     * @param cause {@code AGE}, {@code SIZE}, {@code DISK}, {@code CONSUMED}, {@code POLICY},
     *     {@code OPERATOR}, {@code DISCARDED}, {@code RECALLED} or {@code TOPIC_DELETED}
     * @param origin the user, or the pattern of the policy; empty if there is none. A user is named
     *     only to those who may purge the topic
     * @param unread how many of the messages at least one reader had not consumed
     */
    public record Removal(
            String brokerGroup,
            String cause,
            String origin,
            long messages,
            long unread,
            long firstAtMs,
            long lastAtMs) {
        /** Returns a copy that names no user. */
        public Removal withoutUser() {
            return cause.equals("POLICY")
                    ? this
                    : new Removal(brokerGroup, cause, "", messages, unread, firstAtMs, lastAtMs);
        }
    }

    /** A topic's latest removals in no order, and the number of older ones. */
    public record Removals(List<Removal> removals, int omitted) {}

    /** Returns the audit entry of a change to what a broker group retains. */
    static AuditEntry audited(String action, String target, String details) {
        return new AuditEntry(
                "CONTROL_RETENTION", target, ("action=" + action + " " + details).strip());
    }
}
