package io.waystation.management.messaging.definitions;

import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsPolicies;
import io.waystation.management.messaging.jms.JmsPolicy;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.JmsSetting;
import io.waystation.wire.jms.PolicyRules;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The JMS policies. */
final class PolicySection implements Section {
    private static final String PATTERN = "pattern";
    private static final String EXPIRY_QUEUE = JmsSetting.EXPIRY_QUEUE.key();
    private static final List<String> KEYS =
            Stream.concat(Stream.of(PATTERN), JmsPolicy.builtIn().keySet().stream()).toList();

    private final JmsPolicies policies;
    private final JmsManagement jms;
    private final Map<String, JmsPolicy> existing = new TreeMap<>();
    private int added;

    PolicySection(JmsPolicies policies, JmsManagement jms, boolean isJmsInUse) {
        this.policies = policies;
        this.jms = jms;
        if (isJmsInUse) {
            policies.list().forEach(policy -> existing.put(policy.pattern(), policy));
        }
    }

    @Override
    public Stream<Map<String, Object>> export() {
        return existing.values().stream().map(PolicySection::entry);
    }

    private static Map<String, Object> entry(JmsPolicy policy) {
        Map<String, Object> entry = new LinkedHashMap<>(Map.of(PATTERN, policy.pattern()));
        PolicyRules.parse(policy.pattern(), policy.settings())
                .forEach((setting, value) -> entry.put(setting.key(), value));
        return entry;
    }

    /** Returns the JMS settings that the entry of a policy or a destination has. */
    static Map<JmsSetting, Object> read(Fields entry) {
        Map<JmsSetting, Object> values = new EnumMap<>(JmsSetting.class);
        for (JmsSetting setting : JmsSetting.values()) {
            String key = setting.key();
            if (entry.has(key)) {
                Object written =
                        setting.defaultValue() instanceof Long
                                ? entry.number(key, 0, Long.MAX_VALUE)
                                : entry.text(key);
                values.put(setting, entry.at(key, () -> setting.parse(written)));
            }
        }
        return values;
    }

    @Override
    public Step plan(Fields entry) {
        entry.allowOnly(KEYS);
        String pattern = entry.text(PATTERN);
        JmsPolicy seen = existing.get(pattern);
        if (seen == null && existing.size() + ++added > PolicyRules.POLICIES_MAX) {
            throw entry.error(
                    PATTERN,
                    Text.of(
                            "TOO_MANY_JMS_POLICIES",
                            "A cluster can have {0} policies",
                            PolicyRules.POLICIES_MAX));
        }
        Map<String, String> before = seen == null ? Map.of() : seen.settings();
        Map<String, String> after = new LinkedHashMap<>(before);
        read(entry).forEach((setting, value) -> after.put(setting.key(), value.toString()));
        PolicyRules.parse(pattern, after);
        if (!after.equals(before)) {
            policies.checkLevel(pattern, after);
        }
        if ("".equals(after.get(EXPIRY_QUEUE)) && !"".equals(before.get(EXPIRY_QUEUE))) {
            entry.require(
                    existing.isEmpty()
                            || policies.matching(pattern).stream()
                                    .noneMatch(this::reliesOnExpiryQueue),
                    EXPIRY_QUEUE,
                    Text.of(
                            "DEFINITION_EXPIRY_QUEUE",
                            "Without an expiry queue, stored messages would be discarded when they"
                                    + " expire; edit the policy instead"));
        }
        return new Step(
                pattern,
                seen == null ? null : before,
                after,
                after.equals(before) ? Text.EMPTY : Text.plain(lossNote(after)),
                () -> policies.put(pattern, after));
    }

    private static String lossNote(Map<String, String> settings) {
        boolean isLossy =
                Stream.of(
                                JmsSetting.SLOW_SUBSCRIBER,
                                JmsSetting.SLOW_DURABLE_SUBSCRIBER,
                                JmsSetting.SUBSCRIPTION_EXPIRY_MS)
                        .anyMatch(each ->
                                settings.containsKey(each.key())
                                        && !each.defaultValue()
                                                .toString()
                                                .equals(settings.get(each.key())));
        return isLossy ? "Slow or offline subscribers lose messages under this policy" : "";
    }

    private boolean reliesOnExpiryQueue(JmsDestination destination) {
        return destination.depth() > 0
                && jms.settings(destination.kind(), destination.name()).stream()
                        .anyMatch(each ->
                                each.setting().equals(EXPIRY_QUEUE)
                                        && !each.value().isEmpty()
                                        && !each.source().equals(JmsSetting.SOURCE_DEFAULT));
    }
}
