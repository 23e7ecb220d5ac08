package io.waystation.broker.remoting;

import io.waystation.spi.env.NodeClock;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Queues in which a consumer group was moved while it consumed. Until its member says that it is
 * where it was moved to, what it still commits is from before, and would undo the move.
 * Thread-safe; session state, gone when the node stops.
 */
public final class PendingOffsetResets {
    /** A member lets go of what it has pulled, waits for ten seconds, and then begins anew. */
    private static final long LATE_NS = TimeUnit.SECONDS.toNanos(20);

    private static final int MOVES_MAX = 100_000;

    private final NodeClock clock;
    private final Map<Place, Move> moves = new ConcurrentHashMap<>();

    private record Place(String group, long queue) {}

    private record Move(long offset, long untilNs) {}

    public PendingOffsetResets(NodeClock clock) {
        this.clock = clock;
    }

    public void moved(String group, long queue, long offset) {
        if (moves.size() < MOVES_MAX) {
            moves.put(new Place(group, queue), new Move(offset, clock.monotonicNs() + LATE_NS));
        }
    }

    /** Whether a member's offset is from before a move. */
    public boolean isStale(String group, long queue, long offset) {
        if (moves.isEmpty()) {
            return false;
        }
        Place place = new Place(group, queue);
        Move move = moves.get(place);
        if (move == null) {
            return false;
        }
        if (offset == move.offset || move.untilNs - clock.monotonicNs() < 0) {
            moves.remove(place, move);
            return false;
        }
        return true;
    }

    /** Forgets moves of long ago. */
    public void expire() {
        long nowNs = clock.monotonicNs();
        moves.values().removeIf(move -> move.untilNs - nowNs < 0);
    }
}
