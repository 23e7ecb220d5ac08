package io.waystation.jms.link;

import io.waystation.jms.error.BrokerErrors;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.RequestQueue;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;

import javax.jms.JMSException;

/**
 * The request channel from a JMS connection to the broker. Requests take effect in order and only
 * once, even across reconnects and master failovers. {@link LinkSupervisor} supplies the sockets;
 * {@code io.waystation.wire.jms} describes the protocol. Thread-safe.
 *
 * <p>I/O threads never send requests, because their writes would overtake those that other threads
 * have queued.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class BrokerLink {

    /**
     * The maximum time to wait for a response. It can be long, because heartbeats detect a dead
     * broker earlier.
     */
    private static final long REQUEST_TIMEOUT_MS = 300_000;

    /**
     * Receives the link's events. Its methods are called with the connection's mutex held, and must
     * neither block nor submit requests.
     */
    public interface Listener {
        /** Called for each message that the broker pushes in a {@code DELIVER} request. */
        void onDelivery(JmsFields item);

        /**
         * Called when the link has connected on a new socket. At that time, no consumer has
         * flow-control credit.
         *
         * @param hasExpired whether the broker expired the connection and requeued its deliveries
         *     while the link was disconnected
         */
        void onConnected(boolean hasExpired);

        /**
         * Called when the link has closed or failed permanently. It is also called after a
         * reconnect that finds the connection expired, if the connection has temporary destinations
         * or non-durable subscriptions. The broker has then discarded their messages.
         */
        void onProblem(JMSException problem);

        /** Called a few times a second, except during a reconnect. It may submit requests. */
        void onTick();
    }

    private final String id = UUID.randomUUID().toString();
    private final AtomicLong numbers = new AtomicLong();
    private final Mutex mutex = new Mutex();
    private final Condition changed = mutex.newCondition();
    private final RequestQueue<Request> requests = new RequestQueue<>(Request::new);
    private final ResponseTimes responseTimes = new ResponseTimes();
    private final Map<Object, Resource> resources = new LinkedHashMap<>();
    private final Listener listener;
    private volatile @Nullable RemotingChannel socket;
    private volatile @Nullable WireException failure;
    private volatile String resourceManagerId = "";
    private volatile String lossReason = "";
    private long lastDeliveryId;
    private volatile boolean hasResponded;
    private long quietSinceNs;
    private boolean acceptsBatches;
    private @Nullable Deferred deferred;

    /** An action that submits a request once another has been answered. */
    private static final class Deferred {
        final Request awaited;
        final Runnable submission;

        Deferred(Request awaited, Runnable submission) {
            this.awaited = awaited;
            this.submission = submission;
        }
    }

    /** Creates a link that is not connected yet. */
    public BrokerLink(Listener listener) {
        this.listener = listener;
    }

    /** Returns the globally unique ID of this connection. */
    public String id() {
        return id;
    }

    /**
     * Returns a new number that is unique within this connection, for use as an ID such as a
     * transaction number.
     */
    public long nextNumber() {
        return numbers.incrementAndGet();
    }

    public Mutex mutex() {
        return mutex;
    }

    /**
     * Returns the id of the XA resource manager. It identifies both the broker and the user,
     * because only the same user can join an XA branch.
     */
    public String resourceManagerId() {
        return resourceManagerId;
    }

    /** Returns the response times of the broker. The caller must hold the connection's mutex. */
    public ResponseTimes responseTimes() {
        return responseTimes;
    }

    public boolean isConnected() {
        return socket != null;
    }

    /** Returns whether the link is closed or has failed permanently. */
    public boolean hasEnded() {
        return failure != null;
    }

    /**
     * Checks that the link is usable. If it is closed or has failed permanently, throws an
     * exception that states the cause.
     */
    public void checkUsable() throws JMSException {
        WireException reason = failure;
        if (reason != null) {
            throw BrokerErrors.toException(reason);
        }
    }

    /**
     * Sends a request and waits for its response. The caller must not hold the connection's mutex.
     */
    public JmsFields call(JmsOperation operation, JmsFields fields) throws JMSException {
        return submit(operation, fields).await();
    }

    /**
     * Waits for a request that frees resources, but returns early if the connection is lost. The
     * request then takes effect after reconnecting, or the broker frees the resources itself.
     */
    public void awaitWhileConnected(Request request) throws JMSException {
        try (Mutex.Hold hold = mutex.hold()) {
            request.whenDone(changed::signalAll);
            while (!request.isDone() && isConnected()) {
                changed.awaitUninterruptibly();
            }
        }
        if (request.isDone()) {
            request.awaitCleanup();
        }
    }

    /** Queues a request without blocking. */
    public Request submit(JmsOperation operation, JmsFields fields) {
        try (Mutex.Hold hold = mutex.hold()) {
            submitDeferred();
            Request request = requests.add(operation, fields);
            failRequestsIfEnded();
            transmit();
            return request;
        }
    }

    /**
     * Returns whether a {@code SEND} may have the flag {@code BATCH}. The caller holds the mutex.
     */
    public boolean acceptsBatches() {
        return acceptsBatches;
    }

    /**
     * Holds back a request, so that more can be added to it, until another request is done. It
     * keeps its place: any later request causes it to be submitted first. The caller holds the
     * mutex.
     *
     * @param submission submits the request; runs once, with the mutex held
     */
    public void defer(Request awaited, Runnable submission) {
        submitDeferred();
        deferred = new Deferred(awaited, submission);
    }

    /** Submits the request that is held back, if there is one. The caller holds the mutex. */
    public void submitDeferred() {
        Deferred due = deferred;
        if (due != null) {
            deferred = null;
            due.submission.run();
        }
    }

    private boolean isDeferredDue() {
        return deferred != null && deferred.awaited.isDone();
    }

    /**
     * Creates a broker-side resource, such as a consumer or a temporary destination. The resource
     * is also recorded, so that it is recreated on a reconnect if the broker has expired the
     * connection.
     */
    public void createResource(Object key, JmsOperation operation, JmsFields fields)
            throws JMSException {
        Request creation;
        try (Mutex.Hold hold = mutex.hold()) {
            creation = submit(operation, fields);
            resources.put(key, new Resource(creation, fields));
            creation.whenDone(() -> {
                if (creation.hasFailed()) {
                    resources.remove(key);
                }
            });
        }
        creation.await();
    }

    public void forgetResource(Object key) {
        try (Mutex.Hold hold = mutex.hold()) {
            resources.remove(key);
        }
    }

    public boolean hasResource(Object key) {
        try (Mutex.Hold hold = mutex.hold()) {
            return resources.containsKey(key);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void transmit() {
        if (isDeferredDue()) {
            submitDeferred();
        }
        while (socket != null && requests.canSend()) {
            RemotingChannel channel = socket;
            if (!requests.isAwaitingResponse()) {
                quietSinceNs = System.nanoTime();
            }
            Request request = requests.takeNext();
            channel.call(request.toFrame(), REQUEST_TIMEOUT_MS)
                    .whenComplete((response, error) -> {
                        if (error == null) {
                            onResponse(channel, request, response);
                        } else {
                            detach(channel, String.valueOf(error.getMessage()));
                        }
                    });
        }
    }

    private void onResponse(RemotingChannel channel, Request request, RemotingCommand response) {
        try (Mutex.Hold hold = mutex.hold()) {
            if (channel != socket) {
                return;
            }
            if (response.code() != ResponseCode.SUCCESS
                    && JmsError.of(response.code()) == JmsError.RECONNECT) {
                detach(channel, String.valueOf(response.remark()));
                return;
            }
            quietSinceNs = System.nanoTime();
            hasResponded = true;
            complete(request, response);
            responseTimes.answered(request);
            requests.answered(request);
            if (requests.canSend() || isDeferredDue()) {
                changed.signalAll();
            }
        } catch (OutOfMemoryError e) {
            detach(channel, "Failed to read a response: " + e);
        } finally {
            response.release();
        }
    }

    private static void complete(Request request, RemotingCommand response) {
        try {
            request.complete(JmsFields.decode(Connector.bodyOf(response)));
        } catch (WireException e) {
            if (request.isInDoubtAfter(e)) {
                request.fail(
                        JmsError.INTERNAL.exception(
                                "The outcome is unknown; a retry was rejected: " + e.getMessage()));
            } else {
                request.fail(e);
            }
        }
    }

    void onBrokerRequest(RemotingChannel channel, RemotingCommand request) {
        try (Mutex.Hold hold = mutex.hold()) {
            if (channel != socket || request.code() != JmsOperation.DELIVER.code()) {
                return;
            }
            quietSinceNs = System.nanoTime();
            for (JmsFields item :
                    JmsFields.decodeFrom(request.body().nioBuffer()).get(JmsField.ITEMS)) {
                listener.onDelivery(item);
                lastDeliveryId = item.get(JmsField.DELIVERY_ID);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // Force a reconnect, so that the broker requeues the deliveries that did not reach a
            // consumer.
            detach(channel, "Failed to read a delivery: " + e);
        }
    }

    /** Resumes the link on a socket that has completed its handshake. */
    void attach(RemotingChannel channel, String name, boolean hasExpired, boolean batches) {
        try (Mutex.Hold hold = mutex.hold()) {
            if (hasEnded()) {
                channel.close();
                return;
            }
            requests.rewind();
            socket = channel;
            resourceManagerId = name;
            acceptsBatches = batches;
            hasResponded = false;
            listener.onConnected(hasExpired);
            if (hasExpired && resources.values().stream().anyMatch(Resource::holdsMessages)) {
                listener.onProblem(
                        new JMSException(
                                "The connection was restored after the broker had expired it;"
                                        + " messages in its temporary destinations and non-durable"
                                        + " subscriptions were discarded",
                                "CONNECTION_EXPIRED"));
            }
            transmit();
        }
        channel.onClose(() -> detach(channel, "The socket was closed"));
    }

    /** Stops using a socket. Any data that still arrives on it is ignored. */
    void detach(RemotingChannel channel, String reason) {
        try (Mutex.Hold hold = mutex.hold()) {
            if (channel == socket) {
                socket = null;
                lossReason = reason;
                requests.rewind();
                changed.signalAll();
                channel.close();
            }
        }
    }

    /** Shuts the link down permanently, and fails all pending and future requests. */
    void end(WireException reason) {
        try (Mutex.Hold hold = mutex.hold()) {
            if (hasEnded()) {
                return;
            }
            failure = reason;
            if (socket != null) {
                detach(socket, "The connection has ended");
            }
            failRequestsIfEnded();
            submitDeferred();
            listener.onProblem(BrokerErrors.toException(reason));
        }
    }

    /** Fails the requests that may have taken effect, because the broker cannot detect a repeat. */
    void failTransmitted() {
        try (Mutex.Hold hold = mutex.hold()) {
            for (Request request : requests.removeTransmitted()) {
                request.fail(
                        JmsError.INTERNAL.exception(
                                "The outcome is unknown; the broker has lost the connection's"
                                        + " state"));
            }
        }
    }

    /**
     * Fails all requests of a disconnected link, and never sends them.
     *
     * @return whether the broker may now hold something that the client has given up, such as a
     *     delivery or a consumer
     */
    boolean abandonRequests(WireException reason) {
        try (Mutex.Hold hold = mutex.hold()) {
            submitDeferred();
            boolean hasDiverged = false;
            for (Request request : requests.removeAll()) {
                JmsOperation operation = request.operation();
                // A commit notices by their count if it lacks sends, or has too many.
                hasDiverged |=
                        operation.isSequenced()
                                && operation != JmsOperation.SEND
                                && operation != JmsOperation.CREATE_DESTINATION;
                request.fail(reason);
            }
            return hasDiverged;
        }
    }

    private void failRequestsIfEnded() {
        WireException reason = failure;
        if (reason != null) {
            requests.removeAll().forEach(request -> request.fail(reason));
        }
    }

    /**
     * Sends queued requests for the given duration, subject to the limit on in-flight requests.
     * Returns false as soon as the socket is disconnected.
     */
    boolean transmitFor(long durationMs) throws InterruptedException {
        try (Mutex.Hold hold = mutex.hold()) {
            long leftNs = TimeUnit.MILLISECONDS.toNanos(durationMs);
            listener.onTick();
            transmit();
            while (isConnected() && leftNs > 0) {
                leftNs = changed.awaitNanos(leftNs);
                transmit();
            }
            return isConnected();
        }
    }

    /**
     * Returns how long the client has been waiting for a response without receiving any response or
     * delivery. Returns 0 if no request is in flight.
     */
    long unresponsiveMs() {
        try (Mutex.Hold hold = mutex.hold()) {
            return requests.isAwaitingResponse()
                    ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - quietSinceNs)
                    : 0;
        }
    }

    List<Resource> resources() {
        try (Mutex.Hold hold = mutex.hold()) {
            return new ArrayList<>(resources.values());
        }
    }

    /** Returns whether the broker has served a request on the latest socket. */
    boolean hasResponded() {
        return hasResponded;
    }

    String lossReason() {
        return lossReason;
    }

    /**
     * Returns the fields of a {@code CONNECT} request that tell the broker where to resume: the id
     * of the last received delivery and the highest confirmed sequence number.
     */
    JmsFields progress() {
        try (Mutex.Hold hold = mutex.hold()) {
            return new JmsFields()
                    .with(JmsField.LAST_DELIVERY, lastDeliveryId)
                    .with(
                            JmsField.SEQUENCE,
                            requests.confirmedSequence() == 0
                                    ? null
                                    : requests.confirmedSequence());
        }
    }

    void resetProgress() {
        try (Mutex.Hold hold = mutex.hold()) {
            lastDeliveryId = 0;
            requests.forgetConfirmed();
        }
    }
}
