package io.waystation.spi.store;

/** One pass over the checksums of a store's files, in small steps. Not thread-safe. */
@FunctionalInterface
public interface StoreScrub {
    /** The result of {@link #step} when the pass is complete. */
    long DONE = -1;

    /**
     * Verifies about one more mebibyte, and returns the number of bytes read or {@link #DONE}.
     *
     * @throws io.waystation.spi.WaystationException {@code RETRY} if the store has been closed
     * @throws StoreDamagedException if the pass has found damage, which the store then {@linkplain
     *     GroupStore#damage remembers}
     */
    long step();
}
