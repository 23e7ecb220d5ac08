package io.waystation.jms.link;

import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The ordered queue of a connection's unanswered requests. It also limits how many requests are in
 * flight (the send window). Guarded by the connection's mutex.
 */
final class RequestQueue {

    static final int IN_FLIGHT_BYTES_MAX = 8 << 20;

    private final Deque<Request> unsent = new ArrayDeque<>();
    private final Set<Request> inFlight = new LinkedHashSet<>();
    final ResponseTimes responseTimes = new ResponseTimes();
    private long inFlightBytes;
    private long sequence;

    /**
     * The highest sequence number that the broker has confirmed in the connection's current epoch.
     * If the broker has no record of it after a reconnect, the broker has lost state.
     */
    long confirmedSequence;

    Request add(JmsOperation operation, JmsFields fields) {
        if (operation.isSequenced()) {
            fields.with(JmsField.SEQUENCE, ++sequence);
        }
        Request request = new Request(operation, fields.encode(), sequence);
        fields.with(JmsField.SEQUENCE, null);
        if (request.body.length > JmsProtocol.REQUEST_BYTES_MAX) {
            request.fail(
                    JmsError.LIMIT_EXCEEDED.exception(
                            operation + " exceeds " + JmsProtocol.REQUEST_BYTES_MAX + " bytes"));
        } else {
            unsent.add(request);
        }
        return request;
    }

    boolean canSend() {
        if (unsent.isEmpty() || inFlight.isEmpty()) {
            return !unsent.isEmpty();
        }
        return unsent.element().sequence - oldestSequence() < JmsProtocol.SEQUENCE_WINDOW
                && inFlightBytes < IN_FLIGHT_BYTES_MAX;
    }

    /**
     * Ignores other requests, since one that waits for a long scan must not stop the connection.
     */
    private long oldestSequence() {
        for (Request request : inFlight) {
            if (request.operation.isSequenced()) {
                return request.sequence;
            }
        }
        return unsent.element().sequence;
    }

    Request takeNext() {
        Request request = unsent.remove();
        request.transmissions++;
        request.transmittedNs = System.nanoTime();
        inFlight.add(request);
        inFlightBytes += request.body.length;
        return request;
    }

    void answered(Request request) {
        responseTimes.answered(request);
        if (request.operation.isSequenced() && !request.hasFailed()) {
            confirmedSequence = Math.max(confirmedSequence, request.sequence);
        }
        if (inFlight.remove(request)) {
            inFlightBytes -= request.body.length;
        }
    }

    boolean isAwaitingResponse() {
        return !inFlight.isEmpty();
    }

    /** Prepares to send all unanswered requests again on another socket. */
    void rewind() {
        for (Request request : removeAll()) {
            if (request.isBoundToSocket()) {
                request.complete(new JmsFields());
            } else {
                unsent.add(request);
            }
        }
    }

    /** Removes the requests that were sent before the last {@link #rewind}. */
    List<Request> removeTransmitted() {
        List<Request> sent = new ArrayList<>();
        while (!unsent.isEmpty() && unsent.element().transmissions > 0) {
            sent.add(unsent.remove());
        }
        return sent;
    }

    List<Request> removeAll() {
        List<Request> all = new ArrayList<>(inFlight);
        all.addAll(unsent);
        inFlight.clear();
        unsent.clear();
        inFlightBytes = 0;
        return all;
    }
}
