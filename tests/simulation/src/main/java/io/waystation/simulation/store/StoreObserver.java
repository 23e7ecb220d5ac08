package io.waystation.simulation.store;

import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

/** A callback through which invariant checkers observe the operations on a simulated store. */
@FunctionalInterface
public interface StoreObserver {
    /** Called before the store applies a log frame to its state. */
    void applying(long index, @Nullable BatchRecord record);
}
