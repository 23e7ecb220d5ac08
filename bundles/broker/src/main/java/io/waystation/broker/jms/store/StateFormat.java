package io.waystation.broker.jms.store;

import io.waystation.internal.store.StateTable;
import io.waystation.spi.WaystationException;

/** The format version of the JMS rows, which is stored with them. It never decreases. */
public final class StateFormat {
    /** The version from which rows can be packs. Single rows remain valid, so none is converted. */
    private static final int PACKS = 2;

    private StateFormat() {}

    /**
     * Stores the current version if the rows are new or older.
     *
     * @throws WaystationException if a newer release has written the rows
     */
    public static void open(Rows rows) {
        Row stored = rows.get(Table.FORMAT.key());
        long version = stored == null ? 0 : stored.number();
        if (version > PACKS) {
            throw new WaystationException(
                    WaystationException.Category.FATAL,
                    "The JMS state was written by a newer release; upgrade this node");
        }
        if (version < PACKS) {
            rows.put(Table.FORMAT.key(), new RowWriter().number(PACKS));
        }
    }

    /** Returns whether the rows of a store can be packs. Those of a retained store may be older. */
    public static boolean hasPacks(StateTable state) {
        Row stored = Row.find(state, Table.FORMAT.key());
        return stored != null && stored.number() >= PACKS;
    }
}
