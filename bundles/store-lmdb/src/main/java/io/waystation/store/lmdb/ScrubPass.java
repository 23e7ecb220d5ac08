package io.waystation.store.lmdb;

import io.waystation.spi.store.StoreScrub;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentScrub;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.state.StateEnvironment;

import java.util.ArrayDeque;
import java.util.Deque;

/** Verifies the state and then each segment, oldest first. Not thread-safe. */
final class ScrubPass implements StoreScrub {
    private final Deque<StoreScrub> parts = new ArrayDeque<>();

    ScrubPass(Segments segments, StateEnvironment state) {
        parts.add(state.scrub());
        for (Segment segment : segments.all()) {
            parts.add(new SegmentScrub(segment, segments.end().index()));
        }
    }

    @Override
    public long step() {
        for (; !parts.isEmpty(); parts.removeFirst()) {
            long bytes = parts.getFirst().step();
            if (bytes != DONE) {
                return bytes;
            }
        }
        return DONE;
    }
}
