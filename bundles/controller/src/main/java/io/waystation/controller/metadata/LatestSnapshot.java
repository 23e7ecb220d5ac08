package io.waystation.controller.metadata;

import io.waystation.controller.ControllerState;
import io.waystation.controller.admin.MetadataSnapshot;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Orders the leader's responses and holds the newest. Revisions alone cannot order them, because
 * they go back when the controller is recovered or restored. The response to the later request
 * therefore wins, and revisions serve only to recognize a deposed leader. Thread-safe.
 */
final class LatestSnapshot {

    /**
     * How long after an accepted response one with a lower revision is attributed to a deposed
     * leader, which steps down sooner than that. Later it means that the controller has lost data.
     */
    static final long DEPOSED_LEADER_NS = TimeUnit.SECONDS.toNanos(2);

    /**
     * What listeners are to be told.
     *
     * @param snapshot null until a leader has responded
     * @param request the number of the request whose response was accepted last; 0 for none
     * @param isLeaderMissing whether a later request has failed
     */
    record Status(@Nullable MetadataSnapshot snapshot, long request, boolean isLeaderMissing) {}

    private final NodeClock clock;

    // The following fields are guarded by this.
    private Status status = new Status(null, 0, false);
    private long lastRequest;
    private long acceptedNs;

    LatestSnapshot(NodeClock clock) {
        this.clock = clock;
    }

    synchronized Status status() {
        return status;
    }

    /** Numbers a request. Call it before the request is sent. */
    synchronized long nextRequest() {
        return ++lastRequest;
    }

    /** Makes a response the current snapshot, unless it is stale. */
    synchronized void onResponse(long request, ControllerState state) {
        MetadataSnapshot current = status.snapshot();
        long nowNs = clock.monotonicNs();
        if (request < status.request()
                || (current != null
                        && isBehind(state, current)
                        && nowNs - acceptedNs < DEPOSED_LEADER_NS)) {
            return;
        }
        if (current == null || !current.state().equals(state)) {
            current = new MetadataSnapshot(current == null ? 1 : current.version() + 1, state);
        }
        status = new Status(current, request, false);
        acceptedNs = nowNs;
    }

    private static boolean isBehind(ControllerState state, MetadataSnapshot current) {
        return state.topology().revision() < current.topology().revision()
                || state.configuration().revision() < current.configuration().revision()
                || state.keyValues().revision() < current.keyValues().revision();
    }

    /** Records that no leader has responded to a request. */
    synchronized void onFailure(long request) {
        if (request > status.request()) {
            status = new Status(status.snapshot(), status.request(), true);
        }
    }
}
