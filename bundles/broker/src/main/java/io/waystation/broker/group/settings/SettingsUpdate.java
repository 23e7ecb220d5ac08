package io.waystation.broker.group.settings;

import io.waystation.broker.group.config.GroupSetup.Retention;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.DefaultAge;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.spi.replication.GroupOptions;

import java.util.Map;
import java.util.TreeMap;

/** Derives a group's next settings from its current ones. Not thread-safe. */
final class SettingsUpdate {
    private static final String HOURS = DefaultAge.KEY;
    private static final String BYTES = "broker.retention.bytes";
    private static final String DISK_PERCENT = "broker.retention.diskPercent";

    /** The group option that overrides each setting. */
    private static final Map<String, String> OPTIONS =
            Map.of(HOURS, GroupOptions.RETENTION_HOURS, BYTES, GroupOptions.RETENTION_BYTES);

    private static final DataSetting UNSET = new DataSetting("", 0, "", false);

    private final StoredSettings before;
    private final Map<String, DataSetting> changes;
    private final Map<String, DataSetting> values;

    /** Starts with those changes of settings that are newer than the current values. */
    SettingsUpdate(StoredSettings before, Map<String, DataSetting> changes) {
        this.before = before;
        this.changes = changes;
        values = new TreeMap<>(before.values());
        changes.forEach((key, change) -> {
            boolean isNewPolicy =
                    key.startsWith(TopicPolicy.KEY_PREFIX) && !values.containsKey(key);
            if (isNewPolicy
                    || (!OPTIONS.containsValue(key) && change.version() > get(key).version())) {
                values.put(key, change);
            }
        });
    }

    /** Copies the group's options from the configuration document. */
    SettingsUpdate followOptions(Map<String, String> document) {
        for (String option : OPTIONS.values()) {
            String value = document.getOrDefault(option, "");
            DataSetting current = get(option);
            DataSetting change = changes.get(option);
            if (change != null
                    && change.value().equals(value)
                    && change.version() >= current.version()) {
                values.put(option, change);
            } else if (!value.equals(current.value())) {
                values.put(
                        option,
                        new DataSetting(value, current.version(), "cluster configuration", false));
            }
        }
        return this;
    }

    /**
     * Removes the options that would hide a change. A standalone node inherits options from a
     * backup or the other site, and has no other way to remove them.
     */
    void dropHidingOptions() {
        OPTIONS.forEach((key, option) -> {
            if (isChanged(key)) {
                values.remove(option);
            }
        });
    }

    /**
     * Returns the next settings. A limit that nobody asked to lower keeps protecting the messages
     * that are in the log.
     *
     * @param startPosition the start of the log
     * @param endPosition the end of the log
     */
    StoredSettings finish(long startPosition, long endPosition) {
        if (values.equals(before.values())) {
            return before;
        }
        StoredSettings next = new StoredSettings(values);
        Retention chosen = next.rules().retention();
        Retention limits = comparable(chosen, chosen);
        Retention previous =
                unlessRequested(comparable(before.rules().retention(), chosen), limits);
        Retention held =
                before.heldPosition() > startPosition
                        ? previous.looser(unlessRequested(before.heldLimits(), limits))
                        : previous;
        if (held.equals(limits) || endPosition <= startPosition) {
            return next;
        }
        return new StoredSettings(
                values, held, previous.equals(limits) ? before.heldPosition() : endPosition);
    }

    /**
     * Returns limits with the age that compares to the next one. A return to the default age is a
     * reduction for the topics that only broadcasting consumers read, and any age that replaces it
     * is a reduction for all others.
     */
    private static Retention comparable(Retention limits, Retention next) {
        long ageMs = next.defaultAgeMs() > 0 ? limits.consumedAgeMs() : limits.ageMsMax();
        return new Retention(ageMs, limits.bytesMax(), limits.diskPercentMax());
    }

    /**
     * Returns the looser of each pair of limits, but the new one where an operator asked for it.
     */
    private Retention unlessRequested(Retention old, Retention next) {
        Retention looser = old.looser(next);
        return new Retention(
                (isRequested(HOURS) ? next : looser).ageMsMax(),
                (isRequested(BYTES) ? next : looser).bytesMax(),
                (isRequested(DISK_PERCENT) ? next : looser).diskPercentMax());
    }

    private boolean isRequested(String key) {
        String option = OPTIONS.getOrDefault(key, key);
        boolean optionDecides =
                values.containsKey(option) && (isChanged(option) || !get(option).value().isEmpty());
        String deciding = optionDecides ? option : key;
        return isChanged(deciding) && get(deciding).requested();
    }

    private boolean isChanged(String key) {
        return !get(key).equals(before.values().getOrDefault(key, UNSET));
    }

    private DataSetting get(String key) {
        return values.getOrDefault(key, UNSET);
    }
}
