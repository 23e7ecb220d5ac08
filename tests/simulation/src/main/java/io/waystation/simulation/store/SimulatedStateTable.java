package io.waystation.simulation.store;

import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Map;

/**
 * A read-only view of the key-value state that the simulated store has built by applying its log.
 */
final class SimulatedStateTable implements StateTable {
    private final Tables tables;

    SimulatedStateTable(Tables tables) {
        this.tables = tables;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] value = tables.state.get(key);
        return value == null ? null : value.clone();
    }

    @Override
    public void scan(byte[] prefix, byte[] from, Visitor visitor) {
        byte[] start = Arrays.compareUnsigned(prefix, from) > 0 ? prefix : from;
        for (Map.Entry<byte[], byte[]> entry : tables.state.tailMap(start, true).entrySet()) {
            byte[] key = entry.getKey();
            boolean isInside =
                    key.length >= prefix.length
                            && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
            if (!isInside || !visitor.visit(key.clone(), entry.getValue().clone())) {
                return;
            }
        }
    }
}
