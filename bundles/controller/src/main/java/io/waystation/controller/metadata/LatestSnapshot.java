package io.waystation.controller.metadata;

import io.waystation.controller.ControllerState;
import io.waystation.controller.admin.MetadataSnapshot;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Holds the newest response from the controller leader. Responses are ordered by recovery epoch,
 * then by revision. A controller can also lose data without a recovery, so an older state is
 * accepted once no newer one arrives any more. Thread-safe.
 */
final class LatestSnapshot {

    /**
     * The period after an accepted response during which responses with an older state are ignored.
     * They are assumed to come from a deposed leader, which steps down within this period. After
     * it, an older state means that the controller has lost data, and the response is accepted.
     */
    static final long DEPOSED_LEADER_NS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The latest polling result, which is delivered to the listeners.
     *
     * @param snapshot null until a leader has responded
     * @param request the number of the request whose response was accepted last; 0 for none
     * @param isLeaderMissing whether a later request has failed
     */
    record Status(@Nullable MetadataSnapshot snapshot, long request, boolean isLeaderMissing) {}

    private final NodeClock clock;

    // The following fields are guarded by this object's monitor.
    private Status status = new Status(null, 0, false);
    private long lastRequest;
    private long acceptedNs;

    LatestSnapshot(NodeClock clock) {
        this.clock = clock;
    }

    synchronized Status status() {
        return status;
    }

    /**
     * Returns the sequence number for the next state request to the controller leader. Call it
     * before the request is sent.
     */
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
        long epoch = state.voters().recovery();
        if (epoch != current.epoch()) {
            return epoch < current.epoch();
        }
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
