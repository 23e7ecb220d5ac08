package io.waystation.broker.jms.store;

import io.waystation.broker.group.jms.JmsLog;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.WaystationException;

/**
 * The format version of the JMS rows. It is stored with them, so that a new master continues in the
 * same format even before it has learned the feature level. It never decreases.
 */
public final class StateFormat {
    private static final int SINGLE_ROWS = 1;
    private static final int PACKS = 2;

    private final Rows rows;
    private final JmsLog log;
    private long version;

    /**
     * Loads the version, and stores the first one if the rows are new.
     *
     * @throws WaystationException if a newer release has written the rows
     */
    public StateFormat(Rows rows, JmsLog log) {
        this.rows = rows;
        this.log = log;
        Row stored = rows.get(Table.FORMAT.key());
        if (stored == null) {
            store(SINGLE_ROWS);
        } else {
            version = stored.number();
        }
        if (version > PACKS) {
            throw new WaystationException(
                    WaystationException.Category.FATAL,
                    "The JMS state was written by a newer release; upgrade this node");
        }
        upgrade();
    }

    /** Changes to the latest format that the feature level permits. No row is converted. */
    public void upgrade() {
        if (version < PACKS && log.isEverySiteAtLevel6()) {
            store(PACKS);
        }
    }

    /** Returns whether the formats of feature level 6 are in use. */
    public boolean hasPacks() {
        return version >= PACKS;
    }

    /** Like {@link #hasPacks()}, for the state of a store that no master has loaded. */
    public static boolean hasPacks(StateTable state) {
        Row stored = Row.find(state, Table.FORMAT.key());
        return stored != null && stored.number() >= PACKS;
    }

    private void store(int newVersion) {
        version = newVersion;
        rows.put(Table.FORMAT.key(), new RowWriter().number(version));
    }
}
