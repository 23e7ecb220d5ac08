package io.waystation.broker.remoting.session;

import io.waystation.wire.net.RemotingChannel;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Members of a consumer group that wanted queues while another zone was served. When their turn
 * comes, the others have consumed further: they go on from there, and what they still commit from
 * before does not count. Thread-safe.
 */
public final class StandbyConsumers {
    private static final int PLACES_MAX = 100_000;
    private static final long WAITS = -1;

    /**
     * To the offset from which it goes on, until it commits it or a later one; or {@link #WAITS}.
     */
    private final Map<Place, Long> places = new ConcurrentHashMap<>();

    private record Place(RemotingChannel channel, long queue) {}

    public boolean isEmpty() {
        return places.isEmpty();
    }

    public void keepOut(RemotingChannel channel, long queue) {
        if (places.size() < PLACES_MAX) {
            places.put(new Place(channel, queue), WAITS);
        }
    }

    /**
     * A member reads that may.
     *
     * @param from the offset that it asks for
     * @param committed of the group in the queue; negative: none
     * @return from where it goes on
     */
    public long goesOn(RemotingChannel channel, long queue, long from, long committed) {
        Place place = new Place(channel, queue);
        if (places.getOrDefault(place, from) != WAITS) {
            return from;
        }
        if (committed <= from) {
            places.remove(place);
            return from;
        }
        places.put(place, committed);
        return committed;
    }

    /** Whether an offset that a member commits, which may, is not from before its turn. */
    boolean mayCommit(RemotingChannel channel, long queue, long offset) {
        if (isEmpty()) {
            return true;
        }
        Place place = new Place(channel, queue);
        Long first = places.get(place);
        if (first == null) {
            return true;
        }
        if (first == WAITS || offset < first) {
            return false;
        }
        places.remove(place);
        return true;
    }

    void forget(RemotingChannel channel) {
        places.keySet().removeIf(place -> place.channel == channel);
    }
}
