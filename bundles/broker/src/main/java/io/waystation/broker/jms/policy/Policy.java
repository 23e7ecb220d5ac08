package io.waystation.broker.jms.policy;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.JmsSetting;
import io.waystation.wire.jms.PolicyRules;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** Settings for the queues and topics whose names match a pattern. Immutable. */
public record Policy(AddressPattern pattern, Map<JmsSetting, Object> values) {

    /**
     * Validates an operator's policy.
     *
     * @param settings the values by setting key
     * @throws WireException with a message that names the policy and the mistake
     */
    public static Policy parse(String pattern, Map<String, @Nullable Object> settings) {
        Map<JmsSetting, Object> values = PolicyRules.parse(pattern, settings);
        return new Policy(AddressPattern.parse(pattern), values);
    }

    static Policy read(Row row) {
        AddressPattern pattern = AddressPattern.parse(row.text());
        Map<JmsSetting, Object> values = new EnumMap<>(JmsSetting.class);
        for (int left = row.integer(); left > 0; left--) {
            JmsSetting setting = Objects.requireNonNull(JmsSetting.of(row.text()));
            values.put(setting, setting.parse(row.text()));
        }
        return new Policy(pattern, Collections.unmodifiableMap(values));
    }

    RowWriter toRow() {
        RowWriter row = new RowWriter().text(pattern.text()).number(values.size());
        values.forEach((setting, value) -> row.text(setting.key()).text(value.toString()));
        return row;
    }

    /** Returns whether a setting names the given queue for some destination that matches. */
    boolean sendsTo(JmsSetting target, String queue) {
        if (!(values.get(target) instanceof String template)) {
            return false;
        }
        int start = template.indexOf(JmsSetting.NAME_PLACEHOLDER);
        if (start < 0) {
            return template.equals(queue);
        }
        int end =
                queue.length() - (template.length() - JmsSetting.NAME_PLACEHOLDER.length() - start);
        String origin = end > start ? queue.substring(start, end) : "";
        return pattern.names().matches(origin)
                && queue.equals(template.replace(JmsSetting.NAME_PLACEHOLDER, origin));
    }
}
