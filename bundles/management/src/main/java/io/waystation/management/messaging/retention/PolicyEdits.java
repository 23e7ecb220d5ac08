package io.waystation.management.messaging.retention;

import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.management.core.state.EnteredAge;
import io.waystation.spi.text.InvalidValueException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Turns the limits that an operator names into a complete policy. A topic's retention comes from
 * one policy, so a policy that takes a topic over copies the limits that the operator has not
 * named. Otherwise they would silently fall to those of the broker group. Immutable.
 *
 * @param stored the current policies by pattern
 * @param groupAgeMs supplies the longest age limit of the broker groups, or 0 if one has none
 */
public record PolicyEdits(Map<String, DataSetting> stored, LongSupplier groupAgeMs) {
    private static final long UNLIMITED = 0;

    /** Returns a pattern's policy, which has no limits if there is none. */
    public TopicPolicy current(String pattern) {
        DataSetting setting = stored.get(pattern);
        return TopicPolicy.parse(pattern, setting == null ? "" : setting.value());
    }

    /**
     * Returns a policy after a change.
     *
     * @param limits the {@linkplain TopicPolicy#FIELDS limits} to change; an empty text removes one
     * @throws IllegalArgumentException with the pattern and the cause
     */
    public TopicPolicy apply(String pattern, Map<String, String> limits) {
        TopicPolicy before = effective(current(pattern));
        Map<String, String> fields = new HashMap<>(before.fields());
        limits.forEach((name, text) -> fields.put(name, Objects.requireNonNullElse(text, "")));
        EnteredAge.check("age", fields.getOrDefault("age", ""));
        EnteredAge.check("untilConsumed", fields.getOrDefault("untilConsumed", ""));
        TopicPolicy named = TopicPolicy.of(pattern, fields);
        if (named.text().isEmpty()) {
            throw new InvalidValueException(
                    Text.of(
                            "TOPIC_POLICY_EMPTY",
                            "Policy '{0}': set at least one limit, or delete the policy",
                            pattern));
        }
        return setsRetention(before) || !setsRetention(named)
                ? named
                : wider(pattern).map(wider -> inherit(named, wider, limits)).orElse(named);
    }

    /** Returns the policy that has decided the retention of a pattern's topics so far. */
    private Optional<TopicPolicy> wider(String pattern) {
        return stored.keySet().stream()
                .filter(other -> !other.equals(pattern) && covers(other, pattern))
                .sorted(TopicPolicy.PRECEDENCE)
                .map(this::current)
                .filter(PolicyEdits::setsRetention)
                .findFirst()
                .map(this::effective);
    }

    /** Returns whether a pattern matches a topic, or all that another pattern matches. */
    public static boolean covers(String pattern, String name) {
        if (pattern.equals("*")) {
            return !name.startsWith("%RETRY%") && !name.startsWith("%DLQ%");
        }
        return pattern.endsWith("*")
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : name.equals(pattern);
    }

    /**
     * A default policy only extends the group's age limit, but one that an operator sets replaces
     * it.
     */
    private TopicPolicy effective(TopicPolicy policy) {
        DataSetting setting = stored.get(policy.pattern());
        Long ageMs = policy.ageMs();
        if (setting == null || setting.version() != 0 || ageMs == null || ageMs == UNLIMITED) {
            return policy;
        }
        long ofGroups = groupAgeMs.getAsLong();
        return new TopicPolicy(
                policy.pattern(),
                ofGroups == UNLIMITED ? UNLIMITED : Math.max(ageMs, ofGroups),
                policy.bytes(),
                policy.consumedAgeMs(),
                policy.quotaBytes());
    }

    /** A limit that would contradict a named one becomes unlimited, so that more is kept. */
    private static TopicPolicy inherit(
            TopicPolicy named, TopicPolicy wider, Map<String, String> limits) {
        // An age is a promise, which deleting messages once they are consumed would break.
        Long consumedAgeMs =
                limits.containsKey("untilConsumed") || named.ageMs() != null
                        ? named.consumedAgeMs()
                        : wider.consumedAgeMs();
        // Without untilConsumed, the group's limits would apply, which they did not before.
        boolean losesExemption = wider.consumedAgeMs() != null && consumedAgeMs == null;
        Long ageMs =
                limits.containsKey("age")
                        ? named.ageMs()
                        : inherited(wider.ageMs(), losesExemption);
        Long bytes =
                limits.containsKey("size")
                        ? named.bytes()
                        : inherited(wider.bytes(), losesExemption);
        Long quotaBytes = named.quotaBytes();
        if (ageMs != null && consumedAgeMs != null && ageMs < consumedAgeMs) {
            ageMs = UNLIMITED;
        }
        if (bytes != null && quotaBytes != null && quotaBytes != UNLIMITED && bytes >= quotaBytes) {
            bytes = UNLIMITED;
        }
        return new TopicPolicy(named.pattern(), ageMs, bytes, consumedAgeMs, quotaBytes);
    }

    private static @Nullable Long inherited(@Nullable Long limit, boolean wasExempt) {
        return limit == null && wasExempt ? Long.valueOf(UNLIMITED) : limit;
    }

    private static boolean setsRetention(TopicPolicy policy) {
        return policy.ageMs() != null || policy.bytes() != null || policy.consumedAgeMs() != null;
    }
}
