package io.waystation.wire.jms;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The ordered queue of a connection's unanswered requests. It also limits how many requests are in
 * flight (the send window). Not thread-safe.
 *
 * @param <R> the type of the requests
 */
final class RequestQueue<R extends QueuedRequest> {
    private final Deque<R> unsent = new ArrayDeque<>();
    private final Set<R> inFlight = new LinkedHashSet<>();
    private long inFlightBytes;

    void add(R request) {
        unsent.add(request);
    }

    /** Returns whether a request is queued, and the window has room for it. */
    boolean canSend() {
        if (unsent.isEmpty() || inFlight.isEmpty()) {
            return !unsent.isEmpty();
        }
        return unsent.element().sequence - oldestSequence() < JmsProtocol.SEQUENCE_WINDOW
                && inFlightBytes < ResumableLink.IN_FLIGHT_BYTES_MAX;
    }

    /**
     * Ignores other requests, since one that waits for a long scan must not stop the connection.
     */
    private long oldestSequence() {
        for (R request : inFlight) {
            if (request.operation.isSequenced()) {
                return request.sequence;
            }
        }
        return unsent.element().sequence;
    }

    /** Returns the next request to send, which is then in flight. */
    R takeNext(long nowNs) {
        R request = unsent.remove();
        request.transmissions++;
        request.transmittedNs = nowNs;
        inFlight.add(request);
        inFlightBytes += request.body.length;
        return request;
    }

    /** Removes a request that has been answered. */
    void remove(R request) {
        if (inFlight.remove(request)) {
            inFlightBytes -= request.body.length;
        }
    }

    /** Returns whether a request is in flight. */
    boolean isAwaitingResponse() {
        return !inFlight.isEmpty();
    }

    /** Prepares to send all unanswered requests again on another socket, except some. */
    void rewind(Predicate<R> isDropped) {
        for (R request : removeAll()) {
            if (isDropped.test(request)) {
                request.drop();
            } else {
                unsent.add(request);
            }
        }
    }

    /** Removes the requests that were sent before the last {@link #rewind}. */
    List<R> removeTransmitted() {
        List<R> sent = new ArrayList<>();
        while (!unsent.isEmpty() && unsent.element().transmissions > 0) {
            sent.add(unsent.remove());
        }
        return sent;
    }

    /** Removes all requests, and returns them in order. */
    List<R> removeAll() {
        List<R> all = new ArrayList<>(inFlight);
        all.addAll(unsent);
        inFlight.clear();
        unsent.clear();
        inFlightBytes = 0;
        return all;
    }
}
