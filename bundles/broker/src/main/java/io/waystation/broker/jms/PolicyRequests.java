package io.waystation.broker.jms;

import io.waystation.broker.jms.policy.OwnSettings;
import io.waystation.broker.jms.policy.Policies;
import io.waystation.broker.jms.policy.Policy;
import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.PolicyRules;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Executes the management commands for policies. Confined to the group's executor. */
final class PolicyRequests {
    private static final String PATTERN = "pattern";

    private final Catalog catalog;
    private final Policies policies;

    PolicyRequests(Catalog catalog) {
        this.catalog = catalog;
        this.policies = catalog.policies();
    }

    JmsFields list() {
        return new JmsFields()
                .with(
                        JmsField.ITEMS,
                        policies.all().stream().map(PolicyRequests::describePolicy).toList());
    }

    void put(JmsFields request) {
        Map<String, @Nullable Object> settings =
                new LinkedHashMap<>(request.get(JmsField.PROPERTIES));
        settings.remove(PATTERN);
        Policy policy = Policy.parse(pattern(request), settings);
        PolicyRules.checkLevel(pattern(request), settings, catalog.gate().isOpenForLevel7());
        policies.put(policy);
    }

    void delete(JmsFields request) {
        policies.delete(pattern(request));
    }

    JmsFields effective(JmsFields request) {
        JmsAddress address = request.get(JmsField.DESTINATION);
        Destination destination = catalog.find(address);
        OwnSettings own = destination == null ? OwnSettings.NONE : destination.ownSettings();
        return new JmsFields()
                .with(
                        JmsField.ITEMS,
                        policies.effective(address, own).stream()
                                .map(PolicyRequests::describeValue)
                                .toList());
    }

    private static String pattern(JmsFields request) {
        return Objects.toString(request.get(JmsField.PROPERTIES).get(PATTERN), "");
    }

    private static JmsFields describePolicy(Policy policy) {
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        attributes.put(PATTERN, policy.pattern().text());
        policy.values().forEach((setting, value) -> attributes.put(setting.key(), value));
        return new JmsFields().with(JmsField.PROPERTIES, attributes);
    }

    private static JmsFields describeValue(Policies.Effective effective) {
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        attributes.put("setting", effective.setting().key());
        attributes.put("value", effective.value());
        attributes.put("source", effective.source());
        attributes.put(PATTERN, effective.pattern());
        return new JmsFields().with(JmsField.PROPERTIES, attributes);
    }
}
