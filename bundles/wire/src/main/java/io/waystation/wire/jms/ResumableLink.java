package io.waystation.wire.jms;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The client's side of the protocol that this package describes. It makes a connection's requests
 * take effect in order and once, across any number of sockets. It has no thread, socket or clock.
 * Its {@link Driver} calls {@link #resume}, {@link #accept} and {@link #attach} for each new
 * socket, passes on what arrives there, and decides when to give up.
 *
 * <p>The driver serializes all calls, except those of {@link #isConnected} and {@link #refusal}.
 *
 * @param <S> the type of the sockets, which are compared by identity
 * @param <R> the type of the requests
 */
@SuppressWarnings("ReferenceEquality")
public final class ResumableLink<S, R extends QueuedRequest> {
    /** No further request is sent while this many bytes are unanswered. */
    public static final int IN_FLIGHT_BYTES_MAX = 8 << 20;

    /**
     * The time limit of a response. It is long, because heartbeats detect a dead master earlier.
     */
    public static final long REQUEST_TIMEOUT_MS = 300_000;

    /**
     * The link's surroundings. Its methods are called from those of the link, and must not block.
     */
    public interface Driver<S, R> {
        long nanoTime();

        /** Takes the arguments of {@link QueuedRequest}'s constructor. */
        R newRequest(JmsOperation operation, byte[] body, long sequence);

        /** Writes a request, and passes its outcome to {@link ResumableLink#onResponse}. */
        void write(S socket, R request);

        /** Receives an item of a {@code DELIVER} request. */
        void onPush(JmsFields item);

        /** Closes a socket that the link no longer uses. */
        void onDetached(S socket, String reason);

        /**
         * Called if a repeated request is refused although it may have taken effect. Unless this
         * ends the link, the request then fails with an unknown outcome.
         */
        default void onInDoubt(WireException refusal) {}
    }

    private final Driver<S, R> driver;
    private final RequestQueue<R> requests = new RequestQueue<>();
    private volatile @Nullable S socket;
    private volatile @Nullable WireException refusal;
    private @Nullable Runnable deferred;
    private long sequence;

    // Where the connection resumes. The epoch is 0 before the first response to CONNECT.
    private long attempt;
    private long epoch;
    private long confirmedSequence;
    private long lastDeliveryId;

    /**
     * Whether the broker has no record of the connection, as after a restore or a day's absence.
     */
    private boolean isForgotten;

    /** Whether the connection's resources have been released since the last {@link #attach}. */
    private boolean hasExpired;

    private long heardNs;
    private long awaitingSinceNs;
    private long heartbeatNs;

    /** Creates a link that is not connected yet. */
    public ResumableLink(Driver<S, R> driver) {
        this.driver = driver;
        heardNs = driver.nanoTime();
        heartbeatNs = heardNs;
    }

    public boolean isConnected() {
        return socket != null;
    }

    /** Returns whether a broker has ever accepted the connection. */
    public boolean wasAccepted() {
        return epoch != 0;
    }

    /** Returns why the link takes no further request, or null while it does. */
    public @Nullable WireException refusal() {
        return refusal;
    }

    /**
     * Numbers, queues and if possible writes a request. One that is refused has failed on return.
     */
    public R submit(JmsOperation operation, JmsFields fields) {
        submitDeferred();
        WireException cause = refusal;
        if (cause != null) {
            return refused(operation, cause);
        }
        if (operation.isSequenced()) {
            fields.with(JmsField.SEQUENCE, ++sequence);
        }
        byte[] body = fields.encode();
        fields.with(JmsField.SEQUENCE, null);
        if (body.length > JmsProtocol.REQUEST_BYTES_MAX) {
            return refused(
                    operation,
                    JmsError.LIMIT_EXCEEDED.exception(
                            operation + " exceeds " + JmsProtocol.REQUEST_BYTES_MAX + " bytes"));
        }
        R request = driver.newRequest(operation, body, sequence);
        requests.add(request);
        transmit();
        return request;
    }

    private R refused(JmsOperation operation, WireException cause) {
        R request = driver.newRequest(operation, new byte[0], sequence);
        request.fail(cause);
        return request;
    }

    /**
     * Holds back a request, so that more can be added to it. It keeps its place, because any later
     * request causes it to be submitted first.
     *
     * @param submission submits the request; runs once
     */
    public void defer(Runnable submission) {
        submitDeferred();
        deferred = submission;
    }

    public boolean hasDeferred() {
        return deferred != null;
    }

    /** Submits the request that is held back, if there is one. */
    public void submitDeferred() {
        Runnable due = deferred;
        if (due != null) {
            deferred = null;
            due.run();
        }
    }

    /** Returns whether {@link #transmit} has something to write. */
    public boolean canTransmit() {
        return socket != null && requests.canSend();
    }

    /**
     * Writes the queued requests that fit the window. The driver calls it after {@link #attach} and
     * {@link #onResponse}, on a thread whose writes cannot overtake earlier ones.
     */
    public void transmit() {
        for (S current = socket; current != null && requests.canSend(); current = socket) {
            long nowNs = driver.nanoTime();
            if (!requests.isAwaitingResponse()) {
                awaitingSinceNs = nowNs;
            }
            driver.write(current, requests.takeNext(nowNs));
        }
    }

    /**
     * Takes the outcome of a write: a response, which it releases, or else the socket's failure.
     *
     * @return whether the request has been answered; otherwise it is repeated on the next socket
     */
    public boolean onResponse(
            S from, R request, @Nullable RemotingCommand response, @Nullable Throwable failure) {
        if (response == null) {
            detach(from, failure == null ? "" : String.valueOf(failure.getMessage()));
            return false;
        }
        try {
            return from == socket && answer(from, request, response);
        } catch (RuntimeException | OutOfMemoryError e) {
            detach(from, "Failed to read a response: " + e);
            return false;
        } finally {
            response.release();
        }
    }

    private boolean answer(S from, R request, RemotingCommand response) {
        JmsFields fields;
        try {
            fields = JmsFields.decode(JmsError.bodyOf(response));
        } catch (WireException e) {
            return answerWithError(from, request, e);
        }
        heardNs = driver.nanoTime();
        if (request.operation.isSequenced()) {
            confirmedSequence = Math.max(confirmedSequence, request.sequence);
        }
        requests.remove(request);
        request.complete(fields);
        return true;
    }

    private boolean answerWithError(S from, R request, WireException error) {
        // The broker checks permissions before it detects a repeat, so an earlier transmission may
        // have succeeded although this one was denied.
        boolean isInDoubt =
                request.transmissions > 1 && error.responseCode() == JmsError.SECURITY.code();
        if (JmsError.of(error.responseCode()) == JmsError.RECONNECT) {
            detach(from, String.valueOf(error.getMessage()));
        } else if (isInDoubt) {
            driver.onInDoubt(error);
        }
        if (from != socket) {
            return false;
        }
        heardNs = driver.nanoTime();
        requests.remove(request);
        request.fail(
                isInDoubt ? unknownOutcome("a retry was rejected: " + error.getMessage()) : error);
        return true;
    }

    /** Takes a request of the broker. An item counts as received once the driver has taken it. */
    public void onPush(S from, RemotingCommand request) {
        if (from != socket || request.code() != JmsOperation.DELIVER.code()) {
            return;
        }
        heardNs = driver.nanoTime();
        for (JmsFields item :
                JmsFields.decodeFrom(request.body().nioBuffer()).get(JmsField.ITEMS)) {
            driver.onPush(item);
            Long id = item.find(JmsField.DELIVERY_ID);
            lastDeliveryId = id == null ? lastDeliveryId : id;
        }
    }

    /** Submits a heartbeat if the link is connected and the last one is old enough. */
    public Optional<R> heartbeatIfDue(long intervalMs) {
        if (socket == null || elapsedMs(heartbeatNs) < intervalMs) {
            return Optional.empty();
        }
        heartbeatNs = driver.nanoTime();
        return Optional.of(submit(JmsOperation.HEARTBEAT, new JmsFields()));
    }

    /** Returns for how long no master has been heard, on any socket. */
    public long silenceMs() {
        return elapsedMs(heardNs);
    }

    /** Returns for how much of that silence a response has been awaited. */
    public long unresponsiveMs() {
        return requests.isAwaitingResponse()
                ? Math.min(silenceMs(), elapsedMs(awaitingSinceNs))
                : 0;
    }

    /** Adds the fields that tell the broker where to resume to those of a {@code CONNECT}. */
    public JmsFields resume(JmsFields connect) {
        return connect.with(JmsField.ATTEMPT, ++attempt)
                .with(JmsField.EPOCH, epoch == 0 || isForgotten ? null : epoch)
                .with(JmsField.LAST_DELIVERY, lastDeliveryId)
                .with(JmsField.SEQUENCE, confirmedSequence == 0 ? null : confirmedSequence);
    }

    /**
     * Takes the response to a {@code CONNECT}.
     *
     * @return whether the broker has released the connection's resources and deliveries. The driver
     *     must then restore the resources before {@link #attach}, or else end the link
     */
    public boolean accept(JmsFields response) {
        long granted = response.get(JmsField.EPOCH);
        hasExpired |= isForgotten || (epoch != 0 && epoch != granted);
        isForgotten = false;
        epoch = granted;
        if (hasExpired) {
            lastDeliveryId = 0;
            confirmedSequence = 0;
        }
        return hasExpired;
    }

    /** Continues on a socket whose {@code CONNECT} was accepted. No consumer has credit there. */
    public void attach(S accepted) {
        requests.rewind(request -> request.operation == JmsOperation.FLOW);
        socket = accepted;
        hasExpired = false;
        heardNs = driver.nanoTime();
    }

    /** Stops using a socket, unless that has happened. Whatever still arrives on it is ignored. */
    public void detach(S lost, String reason) {
        if (lost == socket) {
            socket = null;
            requests.rewind(QueuedRequest::isBoundToSocket);
            driver.onDetached(lost, reason);
        }
    }

    /**
     * Starts again as a new connection, because the broker has no record of this one. The requests
     * that may have taken effect fail, since the broker could not detect their repeats.
     */
    public void forget() {
        isForgotten = true;
        for (R request : requests.removeTransmitted()) {
            request.fail(unknownOutcome("the broker has lost the connection's state"));
        }
    }

    /**
     * Fails all requests of a disconnected link, and never sends them. If the broker may then hold
     * something that the client has given up, such as a delivery or a consumer, the next {@code
     * CONNECT} shows a later epoch, which makes the broker release all that the connection holds.
     */
    public void abandonRequests(WireException cause) {
        submitDeferred();
        boolean hasDiverged = false;
        for (R request : requests.removeAll()) {
            JmsOperation operation = request.operation;
            // A commit notices by their count if it lacks sends, or has too many.
            hasDiverged |= operation.isSequenced() && operation != JmsOperation.SEND;
            request.fail(cause);
        }
        if (hasDiverged && epoch != 0) {
            epoch++;
            hasExpired = true;
        }
    }

    /** Fails all later requests, unless they fail already. The earlier ones continue. */
    public void refuse(WireException cause) {
        if (refusal == null) {
            refusal = cause;
        }
    }

    /** Gives up the socket, and fails all unanswered and later requests. */
    public void end(WireException cause) {
        refusal = cause;
        S current = socket;
        if (current != null) {
            detach(current, "The connection has ended");
        }
        requests.removeAll().forEach(request -> request.fail(cause));
    }

    private long elapsedMs(long startNs) {
        return TimeUnit.NANOSECONDS.toMillis(driver.nanoTime() - startNs);
    }

    private static WireException unknownOutcome(String reason) {
        return JmsError.INTERNAL.exception("The outcome is unknown; " + reason);
    }
}
