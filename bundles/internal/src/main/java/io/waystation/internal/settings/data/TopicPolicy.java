package io.waystation.internal.settings.data;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Whole;
import io.waystation.spi.text.InvalidValueException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The retention and storage quota of the topics that match a pattern. A limit is null if the policy
 * does not set it, and 0 if it is unlimited. Sizes count for each topic in each broker group. A
 * policy is stored as the data setting {@link #key}, whose value is {@link #text}. Immutable.
 *
 * @param pattern a topic name, or a prefix followed by {@code *}
 * @param ageMs the age at which messages are deleted, read or not
 * @param bytes the size above which the oldest messages are deleted, read or not
 * @param consumedAgeMs the age from which consumed messages are deleted
 * @param quotaBytes the size above which sends are refused
 */
public record TopicPolicy(
        String pattern,
        @Nullable Long ageMs,
        @Nullable Long bytes,
        @Nullable Long consumedAgeMs,
        @Nullable Long quotaBytes) {

    /** The prefix of the data settings that hold policies. */
    public static final String KEY_PREFIX = "policy.";

    /** The maximum number of policies in an installation. */
    public static final int COUNT_MAX = 500;

    /** The names of the limits, as users write them. */
    public static final List<String> FIELDS = List.of("age", "size", "untilConsumed", "quota");

    /** Orders patterns from the most specific: names first, then prefixes by descending length. */
    public static final Comparator<String> PRECEDENCE =
            Comparator.<String, Boolean>comparing(pattern -> pattern.endsWith("*"))
                    .thenComparing(String::length, Comparator.reverseOrder())
                    .thenComparing(Comparator.naturalOrder());

    private static final String UNLIMITED = "unlimited";
    private static final Pattern PATTERN = Pattern.compile("[\\w%|+-]{1,390}\\*?|\\*");
    private static final long AGE_MS_MAX = TimeUnit.DAYS.toMillis(20_000);
    private static final Limit AGE = new Limit("age", "ms", 60_000, AGE_MS_MAX, true);
    private static final Limit SIZE = new Limit("size", "bytes", 1 << 10, 1L << 50, true);
    private static final Limit QUOTA = new Limit("quota", "bytes", 1 << 10, 1L << 50, true);

    /** Retries and the detection of repeated sends read messages that are already consumed. */
    private static final Limit CONSUMED =
            new Limit("untilConsumed", "ms", 300_000, AGE_MS_MAX, false);

    /**
     * Creates a policy.
     *
     * @throws IllegalArgumentException if the pattern is invalid, or the limits contradict each
     *     other
     */
    public TopicPolicy {
        if (!PATTERN.matcher(pattern).matches()) {
            throw invalid(
                    pattern,
                    Text.of(
                            "TOPIC_POLICY_PATTERN",
                            "the pattern must be a topic name, or a prefix followed by *"));
        }
        if (ageMs != null && consumedAgeMs != null && ageMs > 0 && consumedAgeMs > ageMs) {
            throw invalid(
                    pattern,
                    Text.of("TOPIC_POLICY_AGES", "untilConsumed must not be longer than age"));
        }
        if (bytes != null && quotaBytes != null && quotaBytes > 0 && quotaBytes <= bytes) {
            throw invalid(
                    pattern,
                    Text.of(
                            "TOPIC_POLICY_QUOTA",
                            "quota must be larger than size, or size would never make room"));
        }
    }

    /**
     * Parses limits such as {@code 30d}, {@code 10GB} and {@code unlimited}.
     *
     * @param fields the texts by {@linkplain #FIELDS name}; a missing or empty one is not set
     * @throws IllegalArgumentException with the pattern and the cause
     */
    public static TopicPolicy of(String pattern, Map<String, String> fields) {
        if (!FIELDS.containsAll(fields.keySet())) {
            throw invalid(
                    pattern,
                    Text.of(
                            "TOPIC_POLICY_LIMITS",
                            "the limits are {0}",
                            String.join(", ", FIELDS)));
        }
        return new TopicPolicy(
                pattern,
                AGE.parse(pattern, fields),
                SIZE.parse(pattern, fields),
                CONSUMED.parse(pattern, fields),
                QUOTA.parse(pattern, fields));
    }

    /**
     * Parses the result of {@link #text}.
     *
     * @throws IllegalArgumentException with the pattern and the cause
     */
    public static TopicPolicy parse(String pattern, String text) {
        Map<String, String> fields = new HashMap<>();
        for (String field : text.isEmpty() ? new String[0] : text.split(" ", FIELDS.size())) {
            String[] parts = field.split("=", 2);
            if (parts.length < 2 || fields.put(parts[0], parts[1]) != null) {
                throw invalid(
                        pattern,
                        Text.of(
                                "TOPIC_POLICY_FORMAT",
                                "each limit must appear once, as name=value"));
            }
        }
        return of(pattern, fields);
    }

    /** Returns a copy of the policies among data settings, by pattern instead of by key. */
    public static <V> Map<String, V> byPattern(Map<String, V> settings) {
        Map<String, V> policies = new TreeMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith(KEY_PREFIX)) {
                policies.put(key.substring(KEY_PREFIX.length()), value);
            }
        });
        return policies;
    }

    /** Returns the key of this policy's data setting. */
    public String key() {
        return KEY_PREFIX + pattern;
    }

    /** Returns the limits that are set, in the form that {@link #of} accepts. */
    public Map<String, String> fields() {
        Map<String, String> fields = new LinkedHashMap<>();
        AGE.format(ageMs, fields);
        SIZE.format(bytes, fields);
        CONSUMED.format(consumedAgeMs, fields);
        QUOTA.format(quotaBytes, fields);
        return fields;
    }

    /**
     * Returns the limits as in {@code age=30d quota=10GiB}; empty for a policy that was deleted.
     */
    public String text() {
        return fields().entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining(" "));
    }

    private static IllegalArgumentException invalid(String pattern, Text cause) {
        return new InvalidValueException(
                Text.of(
                                "TOPIC_POLICY_INVALID",
                                "Policy '{0}': {1}",
                                "%.400s".formatted(pattern),
                                cause)
                        .map(part -> part.replaceAll("\\p{C}", "?")));
    }

    private record Limit(String name, String unit, long min, long max, boolean mayBeUnlimited) {
        @Nullable Long parse(String pattern, Map<String, String> fields) {
            String text = fields.getOrDefault(name, "").strip();
            if (text.isEmpty()) {
                return null;
            }
            if (mayBeUnlimited && text.equalsIgnoreCase(UNLIMITED)) {
                return 0L;
            }
            // A guessed unit could delete messages a thousand times too early.
            boolean hasUnit = Character.isLetter(text.charAt(text.length() - 1));
            String number = setting().normalize(text);
            if (!hasUnit || !setting().isNormalized(number)) {
                throw invalid(
                        pattern,
                        Text.of(
                                "TOPIC_POLICY_RANGE",
                                "{0} must be a number with a unit, from {1} to {2}, not '{3}'",
                                name,
                                format(min),
                                format(max) + (mayBeUnlimited ? ", or " + UNLIMITED : ""),
                                "%.40s".formatted(text)));
            }
            return Long.valueOf(number);
        }

        void format(@Nullable Long value, Map<String, String> fields) {
            if (value != null) {
                fields.put(name, value == 0 ? UNLIMITED : format(value));
            }
        }

        private String format(long value) {
            return setting().readable(Long.toString(value)).replace(" ", "");
        }

        private Setting setting() {
            return Setting.group(unit, new Whole(min, max), name);
        }
    }
}
