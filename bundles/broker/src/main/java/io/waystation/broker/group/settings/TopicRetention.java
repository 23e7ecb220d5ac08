package io.waystation.broker.group.settings;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The retention of one topic. Immutable.
 *
 * @param ageMs the age that a message must reach to expire; 0 if only the group's age limit counts
 * @param followsGroupAge whether the message must also have reached the group's age limit
 * @param bytes the topic's own size limit
 * @param followsGroupSize whether the group's size limit applies
 * @param consumedAgeMs the age from which consumed messages are deleted
 * @param isConfirmed whether these limits may delete unread messages
 */
public record TopicRetention(
        long ageMs,
        boolean followsGroupAge,
        long bytes,
        boolean followsGroupSize,
        long consumedAgeMs,
        boolean isConfirmed) {
    /** The value of a limit that never deletes. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** The retention of a topic without a policy. */
    public static final TopicRetention OF_GROUP =
            new TopicRetention(0, true, UNLIMITED, true, UNLIMITED, true);

    /**
     * Translates a policy. One that keeps messages until they are consumed inherits no limit.
     *
     * @param isDefault whether nobody chose the policy, so that it may only extend the group's age
     */
    static TopicRetention of(TopicPolicy policy, boolean isDefault) {
        boolean inherits = policy.consumedAgeMs() == null;
        boolean inheritsAge = inherits && policy.ageMs() == null;
        return new TopicRetention(
                inheritsAge ? 0 : limit(policy.ageMs()),
                inheritsAge || isDefault,
                limit(policy.bytes()),
                inherits && policy.bytes() == null,
                limit(policy.consumedAgeMs()),
                true);
    }

    TopicRetention unconfirmed() {
        return new TopicRetention(
                ageMs, followsGroupAge, bytes, followsGroupSize, consumedAgeMs, false);
    }

    /**
     * Returns the age that an operator has set, or 0 if there is none. It is a promise: a full disk
     * deletes no younger message, even if it is consumed.
     */
    public long promisedAgeMs() {
        return followsGroupAge ? 0 : Math.min(ageMs, consumedAgeMs);
    }

    /** Returns the limits in force by name and in display order, with a topic's quota. */
    Map<String, String> limits(GroupSetup.Retention group, long quotaBytes) {
        Map<String, String> limits = new LinkedHashMap<>();
        limits.put("age", format("ms", ageMsIn(group)));
        limits.put("size", format("bytes", bytes));
        if (followsGroupSize && group.bytesMax() > 0) {
            limits.put("groupSize", format("bytes", group.bytesMax()));
        }
        if (followsGroupAge && group.defaultAgeMs() > 0) {
            limits.put("consumedAge", format("ms", Math.max(ageMs, group.defaultAgeMs())));
        }
        if (consumedAgeMs != UNLIMITED) {
            limits.put("untilConsumed", format("ms", consumedAgeMs));
        }
        if (quotaBytes != 0) {
            limits.put("quota", format("bytes", quotaBytes));
        }
        return limits;
    }

    private static String format(String unit, long limit) {
        return limit == UNLIMITED
                ? "unlimited"
                : Setting.group(unit, new ValueType.Whole(0, UNLIMITED), "")
                        .readable(Long.toString(limit))
                        .replace(" ", "");
    }

    /** Returns whether this could delete an unread message that the other retention keeps. */
    boolean isLowerThan(TopicRetention other, GroupSetup.Retention group) {
        return ageMsIn(group) < other.ageMsIn(group)
                || bytes < other.bytes
                || (followsGroupSize && !other.followsGroupSize && group.bytesMax() > 0);
    }

    /** Returns whether the clock can delete messages although the group has no age limit. */
    boolean hasOwnAge() {
        return (!followsGroupAge && ageMs != UNLIMITED) || consumedAgeMs != UNLIMITED;
    }

    private long ageMsIn(GroupSetup.Retention group) {
        return followsGroupAge ? Math.max(ageMs, limit(group.ageMsMax())) : ageMs;
    }

    private static long limit(@Nullable Long value) {
        return value == null || value == 0 ? UNLIMITED : value;
    }
}
