package io.waystation.spi.replication;

import io.waystation.spi.Term;
import io.waystation.spi.log.LogFrame;

import org.osgi.annotation.versioning.ProviderType;

/** Preserves frames that a replica is about to truncate. */
@ProviderType
@FunctionalInterface
public interface Quarantine {

    /**
     * Stores a divergent tail atomically and durably. Blocks; call on the group's executor.
     * Idempotent.
     *
     * @param term the term of the master that causes the truncation
     * @param tail consecutive frames up to the log end; may be iterated more than once
     * @throws io.waystation.spi.WaystationException {@code RETRY} if there is no room; the log must
     *     not be truncated then
     */
    void keep(Term term, Iterable<LogFrame> tail);

    /**
     * Stores a tail like {@link #keep}, but raises no alarm. Use it for a tail that is proven to be
     * neither committed nor acknowledged by any master.
     */
    default void keepUnacknowledged(Term term, Iterable<LogFrame> tail) {
        keep(term, tail);
    }
}
