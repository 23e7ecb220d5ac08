package io.waystation.internal.store;

/** One pass that verifies the checksums of a store's files, in small steps. Not thread-safe. */
@FunctionalInterface
public interface StoreScrub {
    /** The result of {@link #step} when the pass is complete. */
    long DONE = -1;

    /**
     * Verifies the checksums of roughly the next 1 MiB of the store's files. Returns the number of
     * bytes read, or {@link #DONE} if the pass is complete.
     *
     * @throws io.waystation.spi.WaystationException {@code RETRY} if the store has been closed
     * @throws StoreDamagedException if the pass has found corruption. The store records the finding
     *     and reports it through {@link GroupStore#damage}
     */
    long step();
}
