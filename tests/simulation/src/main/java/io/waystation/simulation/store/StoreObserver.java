package io.waystation.simulation.store;

import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

/** Observes the operations on a store so that they can be checked. */
@FunctionalInterface
public interface StoreObserver {
    /** Called before a frame is applied. */
    void applying(long index, @Nullable BatchRecord record);
}
