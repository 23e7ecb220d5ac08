package io.waystation.broker.group.settings;

import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.GroupSetup.Retention;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.UnsetLimits;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * A group's data settings: the body of a {@code DATA_SETTINGS} entry, and the row {@link
 * StateKeys#DATA_SETTINGS}. Immutable.
 *
 * <p>Layout: int64 {@code heldPosition}; the held limits as int64 age in milliseconds, int64 bytes
 * and int8 disk percentage; then for each setting, in key order, its key, value, int64 version,
 * origin and int8 requested. Texts are those of {@link EntryCodec}. {@link UnsetLimits} describes
 * how a limit that is not set is recorded.
 *
 * @param values the settings, group options and topic policies, by key
 * @param heldLimits the limits from before a reduction that no operator has requested
 * @param heldPosition unread messages before this log position keep those limits; 0 if none do
 */
record StoredSettings(Map<String, DataSetting> values, Retention heldLimits, long heldPosition) {

    StoredSettings(Map<String, DataSetting> values) {
        this(values, Retention.FOREVER, 0);
    }

    StoredSettings with(Map<String, DataSetting> others) {
        return new StoredSettings(others, heldLimits, heldPosition);
    }

    DataRules rules() {
        Map<String, String> texts = new TreeMap<>();
        values.forEach((key, setting) -> texts.put(key, setting.value()));
        texts.values().removeIf(String::isEmpty);
        return DataRules.of(texts);
    }

    static StoredSettings decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long position = in.getLong();
        Retention limits = new Retention(in.getLong(), in.getLong(), in.get());
        Map<String, DataSetting> values = new TreeMap<>();
        while (in.hasRemaining()) {
            String key = EntryCodec.text(in);
            DataSetting recorded =
                    new DataSetting(
                            EntryCodec.text(in), in.getLong(), EntryCodec.text(in), in.get() != 0);
            values.put(key, UnsetLimits.fromRecorded(key, recorded));
        }
        return new StoredSettings(values, limits, position);
    }

    byte[] encode() {
        Map<String, DataSetting> recorded = new TreeMap<>(values);
        recorded.replaceAll(UnsetLimits::toRecorded);
        int length =
                recorded.entrySet().stream()
                        .mapToInt(each -> length(each.getKey(), each.getValue()))
                        .sum();
        ByteBuffer out = ByteBuffer.allocate(3 * Long.BYTES + 1 + length);
        out.putLong(heldPosition)
                .putLong(heldLimits.ageMsMax())
                .putLong(heldLimits.bytesMax())
                .put((byte) heldLimits.diskPercentMax());
        recorded.forEach((key, setting) -> {
            EntryCodec.putText(out, key);
            EntryCodec.putText(out, setting.value());
            out.putLong(setting.version());
            EntryCodec.putText(out, setting.origin());
            out.put((byte) (setting.requested() ? 1 : 0));
        });
        return out.array();
    }

    private static int length(String key, DataSetting setting) {
        return EntryCodec.textLength(key)
                + EntryCodec.textLength(setting.value())
                + Long.BYTES
                + EntryCodec.textLength(setting.origin())
                + 1;
    }
}
