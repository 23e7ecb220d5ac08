package io.waystation.broker.jms.policy;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.jms.JmsSetting;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The settings that were set on a destination itself, which override every policy. Immutable. */
public record OwnSettings(Map<JmsSetting, Object> values) {
    public static final OwnSettings NONE = new OwnSettings(Map.of());

    /** The settings in a destination's row, in their stored order. */
    private static final List<JmsSetting> STORED =
            List.of(
                    JmsSetting.MESSAGES_MAX,
                    JmsSetting.BYTES_MAX,
                    JmsSetting.DELIVERIES_MAX,
                    JmsSetting.REDELIVERY_DELAY_MS);

    /** Reads the settings. In a row without a mask, those that differ from the default are set. */
    public static OwnSettings read(Row row) {
        List<Long> numbers = List.of(row.number(), row.number(), row.number(), row.number());
        long mask = row.hasMore() ? row.number() : 0;
        Map<JmsSetting, Object> values = new EnumMap<>(JmsSetting.class);
        for (int i = 0; i < STORED.size(); i++) {
            if ((mask >> i & 1) != 0 || !STORED.get(i).defaultValue().equals(numbers.get(i))) {
                values.put(STORED.get(i), numbers.get(i));
            }
        }
        return new OwnSettings(values);
    }

    public RowWriter writeTo(RowWriter row) {
        long mask = 0;
        boolean needsMask = false;
        for (int i = 0; i < STORED.size(); i++) {
            JmsSetting setting = STORED.get(i);
            row.number((Long) values.getOrDefault(setting, setting.defaultValue()));
            mask |= values.containsKey(setting) ? 1L << i : 0;
            needsMask |= setting.defaultValue().equals(values.get(setting));
        }
        return needsMask ? row.number(mask) : row;
    }

    /**
     * Returns a copy with an operator's changes, of which an empty text removes a setting.
     *
     * @param changes the values by setting key; other keys are ignored
     */
    public OwnSettings with(Map<String, @Nullable Object> changes) {
        Map<JmsSetting, Object> changed = new EnumMap<>(JmsSetting.class);
        changed.putAll(values);
        for (JmsSetting setting : STORED) {
            Object given = changes.get(setting.key());
            if (given == null) {
                continue;
            }
            Object value = given.equals("") ? null : setting.parse(given);
            if (value == null) {
                changed.remove(setting);
            } else {
                changed.put(setting, value);
            }
        }
        return new OwnSettings(changed);
    }
}
