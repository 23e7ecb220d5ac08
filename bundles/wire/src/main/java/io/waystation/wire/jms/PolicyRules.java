package io.waystation.wire.jms;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.WireException;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The rules for a valid JMS policy, which brokers enforce and tools check in advance. Stateless.
 */
public final class PolicyRules {
    /** The maximum number of policies in a cluster. */
    public static final int POLICIES_MAX = 1_000;

    private PolicyRules() {}

    /**
     * Validates a policy, and returns its settings in their types.
     *
     * @param settings the values by setting key
     * @throws WireException with a message that names the policy and the mistake
     */
    public static Map<JmsSetting, Object> parse(String pattern, Map<String, ?> settings) {
        try {
            checkPattern(AddressPattern.parse(pattern).names().text());
            Map<JmsSetting, Object> values = new EnumMap<>(JmsSetting.class);
            settings.forEach((key, value) -> values.put(setting(key), setting(key).parse(value)));
            checkConsistent(pattern, values);
            return Collections.unmodifiableMap(values);
        } catch (WireException e) {
            throw invalid(
                    CodedMessage.of(
                            "JMS_POLICY_NOT_SAVED",
                            "Policy '{0}' was not saved: {1}",
                            printable(pattern),
                            CodedMessage.of(e)));
        }
    }

    /**
     * Throws if the previous release would misread a policy, or fail to load it.
     *
     * @param isAtLevel7 whether the cluster may store the formats of feature level 7
     */
    public static void checkLevel(String pattern, Map<String, ?> settings, boolean isAtLevel7) {
        if (!isAtLevel7
                && (AddressPattern.parse(pattern).isLimitedToOneKind()
                        || settings.containsKey(JmsSetting.MESSAGE_ORDER.key())
                        || settings.containsKey(JmsSetting.EXPIRED_NON_PERSISTENT.key()))) {
            throw invalid(
                    CodedMessage.of(
                            "JMS_POLICY_LEVEL",
                            "A policy with messageOrder, expiredNonPersistent, queue:// or topic://"
                                + " requires feature level 7 at every site. Upgrade all nodes, then"
                                + " run 'waystation cluster finalize-upgrade'"));
        }
    }

    /** Shortens an operator's text to a line that an error message can quote. */
    static String printable(String text) {
        String line = text.replaceAll("\\p{Cc}", "?");
        return line.length() > 255 ? line.substring(0, 255) + "..." : line;
    }

    /** Also refuses a pattern such as {@code ORDERS*}, which would silently match nothing. */
    static void checkPattern(String pattern) {
        for (String segment : DestinationPattern.parse(pattern).segments()) {
            if (segment.length() > 1 && (segment.contains("*") || segment.contains(">"))) {
                throw invalid(
                        CodedMessage.of(
                                        "JMS_WILDCARD",
                                        "a wildcard must be a whole segment, as in ORDERS.* or"
                                                + " ORDERS.>")
                                .at("pattern"));
            }
            if (segment.equals("#")) {
                throw invalid("# is not a wildcard; use > for any number of segments");
            }
        }
    }

    private static JmsSetting setting(String key) {
        JmsSetting setting = JmsSetting.of(key);
        if (setting == null) {
            throw invalid(
                    printable(key)
                            + " is not a setting; use "
                            + Arrays.stream(JmsSetting.values())
                                    .map(JmsSetting::key)
                                    .collect(Collectors.joining(", ")));
        }
        return setting;
    }

    private static void checkConsistent(String pattern, Map<JmsSetting, Object> values) {
        if (values.isEmpty()) {
            throw invalid(
                    CodedMessage.of(
                            "JMS_POLICY_EMPTY",
                            "it has no settings; give at least one, or delete the policy"));
        }
        Long initialMs = (Long) values.get(JmsSetting.BACKOFF_INITIAL_MS);
        Long maxMs = (Long) values.get(JmsSetting.BACKOFF_MAX_MS);
        if (initialMs != null && maxMs != null && maxMs < initialMs) {
            throw invalid(
                    CodedMessage.of(
                                    "JMS_BACKOFF_ORDER",
                                    "backoffMaxMs must not be less than backoffInitialMs")
                            .at("backoffMaxMs"));
        }
        for (JmsSetting target :
                Arrays.asList(JmsSetting.DEAD_LETTER_QUEUE, JmsSetting.EXPIRY_QUEUE)) {
            if (pattern.equals(values.get(target))) {
                throw invalid(target.key() + " must differ from the destination's own name");
            }
        }
    }

    private static WireException invalid(String problem) {
        return JmsError.INVALID_REQUEST.exception(problem);
    }

    private static WireException invalid(CodedMessage problem) {
        return JmsError.INVALID_REQUEST.exception(problem);
    }
}
