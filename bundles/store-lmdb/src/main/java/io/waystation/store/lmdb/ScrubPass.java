package io.waystation.store.lmdb;

import io.waystation.internal.store.StoreDamage;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentScrub;
import io.waystation.store.lmdb.state.StateEnvironment;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/**
 * One integrity check of a store: it verifies the key-value state and then each segment, oldest
 * first. If a file is damaged, the pass continues with the next one so that all invalid pages are
 * found, and throws only at the end. Not thread-safe.
 */
final class ScrubPass implements StoreScrub {
    private final Deque<StoreScrub> parts = new ArrayDeque<>();
    private final StoreHealth health;

    /**
     * The damage that the store had recorded before this pass started. A pass that finds no damage
     * clears that record. Null if no damage was recorded or if the pass skips some segments.
     */
    private @Nullable StoreDamage knownAtStart;

    private @Nullable StoreDamagedException firstDamage;

    ScrubPass(LogSources sources, StateEnvironment state, Predicate<Segment> isIncluded) {
        health = sources.health();
        knownAtStart = health.damage().orElse(null);
        parts.add(state.scrub());
        long lastIndex = sources.segments().end().index();
        for (Segment segment : sources.segments().all()) {
            if (isIncluded.test(segment)) {
                parts.add(new SegmentScrub(segment, lastIndex));
            } else {
                knownAtStart = null;
            }
        }
    }

    @Override
    public long step() {
        for (; !parts.isEmpty(); parts.removeFirst()) {
            try {
                long bytes = parts.getFirst().step();
                if (bytes != DONE) {
                    return bytes;
                }
            } catch (StoreDamagedException damaged) {
                firstDamage = firstDamage == null ? damaged : firstDamage;
            }
        }
        if (firstDamage != null) {
            throw firstDamage;
        }
        if (knownAtStart != null) {
            health.verified(knownAtStart);
        }
        return DONE;
    }
}
