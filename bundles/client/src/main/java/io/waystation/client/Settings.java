package io.waystation.client;

import io.waystation.wire.header.SettingsVersion;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * A versioned snapshot of the settings of all topics or consumer groups, which can be refreshed
 * incrementally. Immutable.
 */
public final class Settings<T> {

    private final Map<String, Table<T>> byMaster;
    private final Map<String, T> all = new LinkedHashMap<>();

    /** The topic or consumer group settings that one master reported, with their version. */
    static final class Table<T> {
        final long version;
        final Map<String, T> entries;

        /**
         * Creates a table of one master's settings.
         *
         * @param version the version of the settings; negative if the master reports none
         */
        Table(long version, Map<String, T> entries) {
            this.version = version;
            this.entries = entries;
        }
    }

    Settings(Map<String, Table<T>> byMaster) {
        this.byMaster = byMaster;
        byMaster.values().forEach(table -> table.entries.forEach(all::putIfAbsent));
    }

    /**
     * Returns an empty snapshot, which a caller passes to {@link Admin} when it has no earlier
     * snapshot to refresh.
     */
    public static <T> Settings<T> unknown() {
        return new Settings<>(Collections.emptyMap());
    }

    /** Returns the settings by name. If brokers disagree, the first broker's settings are used. */
    public Map<String, T> all() {
        return Collections.unmodifiableMap(all);
    }

    /**
     * Returns the settings that the master at an address reported, by name; empty if it reported
     * none.
     */
    public Map<String, T> at(String master) {
        return Collections.unmodifiableMap(of(master).entries);
    }

    private Table<T> of(String master) {
        return byMaster.getOrDefault(master, new Table<>(-1, Collections.emptyMap()));
    }

    /** Asks every master for its changes, and returns this snapshot if there are none. Blocks. */
    Settings<T> refresh(Admin admin, int code, Function<byte[], Map<String, T>> decoder) {
        Map<String, Table<T>> tables = new LinkedHashMap<>();
        admin.brokerGroups()
                .query(group ->
                        Collections.singletonMap(
                                group.master(), fetch(admin, group.master(), code, decoder)))
                .values()
                .forEach(tables::putAll);
        return byMaster.equals(tables) ? this : new Settings<>(tables);
    }

    private Table<T> fetch(
            Admin admin, String master, int code, Function<byte[], Map<String, T>> decoder) {
        Table<T> cached = of(master);
        return admin.invoke(
                master,
                Admin.request(code).add(SettingsVersion.KNOWN, cached.version),
                response -> {
                    long version = response.optionalLong(SettingsVersion.NOW, -1);
                    return version >= 0 && version == cached.version
                            ? cached
                            : new Table<>(version, decoder.apply(response.bodyBytes()));
                });
    }
}
