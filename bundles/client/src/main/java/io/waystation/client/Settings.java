package io.waystation.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A versioned snapshot of the settings of all topics or consumer groups, which can be refreshed
 * incrementally. Immutable.
 */
public final class Settings<T> {

    private final Map<String, Table<T>> byMaster;
    private final Map<String, T> all = new LinkedHashMap<>();

    /** The versioned settings of one master. */
    static final class Table<T> {
        final long version;
        final Map<String, T> entries;

        /**
         * Creates a table.
         *
         * @param version negative if the master reports no version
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

    /** Returns an empty snapshot for the first request. */
    public static <T> Settings<T> unknown() {
        return new Settings<>(Collections.emptyMap());
    }

    /** Returns the settings by name. If brokers disagree, the first broker's settings are used. */
    public Map<String, T> all() {
        return Collections.unmodifiableMap(all);
    }

    Table<T> of(String master) {
        return byMaster.getOrDefault(master, new Table<>(-1, Collections.emptyMap()));
    }

    /** Returns whether this snapshot consists of exactly the given tables. */
    boolean consistsOf(Map<String, Table<T>> tables) {
        return byMaster.equals(tables);
    }
}
