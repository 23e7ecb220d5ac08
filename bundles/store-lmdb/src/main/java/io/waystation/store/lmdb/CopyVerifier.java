package io.waystation.store.lmdb;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreDamage;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Verifies a store before a snapshot is taken for a peer, so that a replica is never rebuilt from
 * damaged data. Verifying a large store can exceed the peer's request timeout, so the next request
 * resumes an unfinished verification. Thread-safe.
 */
final class CopyVerifier {
    /**
     * The maximum time that one snapshot request spends verifying the store. It is less than half
     * of the requesting peer's timeout.
     */
    static final long ATTEMPT_NS = TimeUnit.MINUTES.toNanos(4);

    private final GroupStore store;
    private final LongSupplier clockNs;
    private @Nullable StoreScrub unfinished;
    private long pausedNs;
    private boolean hasFinishedLate;

    CopyVerifier(GroupStore store, LongSupplier clockNs) {
        this.store = store;
        this.clockNs = clockNs;
    }

    /**
     * Verifies the store, and returns normally if it is intact. Fails with {@code RETRY} if the
     * verification needs more time; the next call resumes it.
     */
    synchronized void verify() {
        // Fail fast on known damage, because peers retry and each retry would read the whole store
        // again.
        StoreDamage known = store.damage().orElse(null);
        if (known != null) {
            throw new StoreDamagedException(Category.ERROR, known.problem());
        }
        long startNs = clockNs.getAsLong();
        boolean isRecent = startNs - pausedNs < ATTEMPT_NS;
        if (hasFinishedLate && isRecent) {
            // Reuse the result of the verification that just finished. The peer may have timed out
            // on the request that completed it, and may now be retrying.
            return;
        }
        StoreScrub resumed = isRecent ? unfinished : null;
        StoreScrub pass = resumed != null ? resumed : store.scrub();
        unfinished = null;
        hasFinishedLate = false;
        pausedNs = startNs;
        while (pass.step() != StoreScrub.DONE) {
            pausedNs = clockNs.getAsLong();
            if (pausedNs - startNs >= ATTEMPT_NS) {
                unfinished = pass;
                throw new WaystationException(Category.RETRY, "The store is still being verified");
            }
        }
        hasFinishedLate = resumed != null;
    }
}
