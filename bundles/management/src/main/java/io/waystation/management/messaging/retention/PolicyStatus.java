package io.waystation.management.messaging.retention;

import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.TopicPolicy;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A topic policy. Its limits are texts such as {@code 30d}, and empty if they are not set.
 *
 * @param changedBy the user, or {@code default}
 * @param changedAtMs 0 for a default
 * @param pendingIn the broker groups that have not reported this policy as confirmed
 */
public record PolicyStatus(
        String pattern,
        String age,
        String size,
        String untilConsumed,
        String quota,
        String changedBy,
        long changedAtMs,
        List<String> pendingIn) {

    /** The names of a policy's limits, in display order. */
    public static final List<String> LIMIT_NAMES = TopicPolicy.FIELDS;

    static PolicyStatus of(String pattern, DataSetting setting, List<String> pendingIn) {
        Map<String, String> fields = TopicPolicy.parse(pattern, setting.value()).fields();
        UnaryOperator<String> limit = name -> fields.getOrDefault(name, "");
        return new PolicyStatus(
                pattern,
                limit.apply("age"),
                limit.apply("size"),
                limit.apply("untilConsumed"),
                limit.apply("quota"),
                setting.origin(),
                setting.version(),
                pendingIn);
    }

    /** Returns the limits that are set, by name. */
    public Map<String, String> limits() {
        return policy().fields();
    }

    public TopicPolicy policy() {
        return TopicPolicy.of(
                pattern,
                Map.of("age", age, "size", size, "untilConsumed", untilConsumed, "quota", quota));
    }
}
