package io.waystation.internal.call;

import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.TopicPolicy;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The calls for the policies and purges of topics. */
public final class PolicyCalls {
    public static final BrokerCall<None, Stored> LIST =
            BrokerCall.of("policies.list", None.class, Stored.class);
    public static final BrokerCall<Policies, Preview> PREVIEW =
            BrokerCall.of("policies.preview", Policies.class, Preview.class);
    public static final BrokerCall<Replace, None> REPLACE =
            BrokerCall.of("policies.replace", Replace.class, None.class);
    public static final BrokerCall<TopicName, Effect> PREVIEW_PURGE =
            BrokerCall.of("policies.previewPurge", TopicName.class, Effect.class);
    public static final BrokerCall<Purge, Effect> PURGE =
            BrokerCall.of("policies.purge", Purge.class, Effect.class);

    /** The end of the year 9999. A later change must be able to exceed every version. */
    private static final long VERSION_MAX = 253_402_300_800_000L;

    private PolicyCalls() {}

    /** The committed policies by pattern, including deleted ones. */
    public record Stored(Map<String, DataSetting> byPattern) {}

    /** Policies that change together. One without limits is deleted. */
    public record Policies(List<TopicPolicy> all) {
        public Policies {
            Checks.require(
                    all.size() <= TopicPolicy.COUNT_MAX,
                    "there can be " + TopicPolicy.COUNT_MAX + " policies");
            // The log stores the text, and only parsing it checks the ranges of the limits.
            all = all.stream().map(each -> TopicPolicy.parse(each.pattern(), each.text())).toList();
        }
    }

    /**
     * Replaces the policies of some patterns at once.
     *
     * @param version the time of the change in epoch ms
     */
    public record Replace(Policies policies, long version, String user) implements Audited {
        public Replace {
            Checks.require(version > 0 && version <= VERSION_MAX, "the version must be a time");
            Checks.user(user);
        }

        @Override
        public AuditEntry audit() {
            return RetentionCalls.audited(
                    "setPolicy", join(TopicPolicy::pattern), "policy=" + join(TopicPolicy::text));
        }

        private String join(Function<TopicPolicy, String> part) {
            return policies.all().stream().map(part).collect(Collectors.joining(", "));
        }
    }

    /** Deletes a topic's messages before an {@link Effect#position}, read or not. */
    public record Purge(String topic, long position, String user, boolean isPermanent)
            implements Audited {
        public Purge {
            Checks.user(user);
        }

        @Override
        public AuditEntry audit() {
            return RetentionCalls.audited(
                    "purge", topic, "position=" + position + (isPermanent ? " permanent" : ""));
        }
    }

    /**
     * What a purge or a change of policies deletes at once in one broker group.
     *
     * @param position the end of the log, which bounds the purge that follows a preview
     * @param topics the existing topics that it names
     * @param unread how many of the {@code messages} are unread
     * @param unreadBy the consumer groups that have not read them
     */
    public record Effect(
            long position,
            List<String> topics,
            long messages,
            long bytes,
            long unread,
            List<String> unreadBy) {}

    /**
     * What a change of policies would do in one broker group.
     *
     * @param deletedIn the topics that lose messages at once
     * @param refused the topics whose producers are refused afterwards, because of their quota
     * @param unseenReaders the connected consumer groups for which "until consumed" does not wait
     */
    public record Preview(
            Effect effect,
            List<LimitChange> limits,
            List<String> deletedIn,
            List<String> refused,
            List<String> unseenReaders) {}

    /**
     * The limits that some topics share, as in {@code age=30d size=unlimited}. They may stay equal.
     *
     * @param topics their names, or the pattern if no topic matches it
     */
    public record LimitChange(List<String> topics, String before, String after) {}
}
