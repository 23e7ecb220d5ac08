package io.waystation.jms.link;

import static java.util.Objects.requireNonNull;

import io.waystation.jms.error.BrokerErrors;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.ResumableLink;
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
import java.util.function.Consumer;
import java.util.function.Function;

import javax.jms.JMSException;

/**
 * The request channel from a JMS connection to the broker. Requests take effect in order and only
 * once, even across reconnects and master failovers. It guards a {@link ResumableLink} with the
 * connection's mutex, and {@link LinkSupervisor} supplies the sockets. Thread-safe.
 *
 * <p>I/O threads never send requests, because their writes would overtake those that other threads
 * have queued.
 */
public final class BrokerLink {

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

    private static final long SOON_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final String id = UUID.randomUUID().toString();
    private final AtomicLong numbers = new AtomicLong();
    private final Mutex mutex = new Mutex();
    private final Condition changed = mutex.newCondition();
    private final ResumableLink<RemotingChannel, Request> state = new ResumableLink<>(new Driver());
    private final ResponseTimes responseTimes = new ResponseTimes();
    private final Map<Object, Resource> resources = new LinkedHashMap<>();
    private final Listener listener;
    private volatile String resourceManagerId = "";
    private volatile String lossReason = "";
    private volatile boolean hasResponded;
    private volatile @Nullable AcknowledgementSocket acknowledgements;
    private boolean acceptsBatches;
    private boolean isTickWanted;

    /** The request whose response releases the one that is held back. */
    private @Nullable Request awaited;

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
        return state.isConnected();
    }

    /** Returns whether the link is closed or has failed permanently. */
    public boolean hasEnded() {
        return state.refusal() != null;
    }

    /**
     * Checks that the link is usable. If it is closed or has failed permanently, throws an
     * exception that states the cause.
     */
    public void checkUsable() throws JMSException {
        WireException reason = state.refusal();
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
            return state.submit(operation, fields);
        }
    }

    /**
     * Makes an acknowledgement survive a crash of the application, before its request is sent. The
     * caller must not hold the mutex.
     *
     * @return false if that is not possible now, so that the request must be awaited
     */
    public boolean acknowledgeEarly(long[] deliveryIds) {
        AcknowledgementSocket socket = acknowledgements;
        return socket != null && socket.write(deliveryIds);
    }

    /** Asks for {@link Listener#onTick} within milliseconds. The caller holds the mutex. */
    public void tickSoon() {
        if (!isTickWanted) {
            isTickWanted = true;
            changed.signalAll();
        }
    }

    /** Returns whether such a tick is still to come. The caller holds the mutex. */
    public boolean isTickWanted() {
        return isTickWanted;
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
        state.defer(submission);
        this.awaited = awaited;
    }

    /** Submits the request that is held back, if there is one. The caller holds the mutex. */
    public void submitDeferred() {
        state.submitDeferred();
    }

    private boolean isDeferredDue() {
        if (!state.hasDeferred()) {
            awaited = null;
        }
        return awaited != null && awaited.isDone();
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

    private void transmit() {
        if (isDeferredDue()) {
            submitDeferred();
        }
        state.transmit();
    }

    private void onResponse(
            RemotingChannel channel,
            Request request,
            @Nullable RemotingCommand response,
            @Nullable Throwable error) {
        try (Mutex.Hold hold = mutex.hold()) {
            if (state.onResponse(channel, request, response, error)) {
                hasResponded = true;
                responseTimes.answered(request);
                if (state.canTransmit() || isDeferredDue()) {
                    changed.signalAll();
                }
            }
        }
    }

    void onBrokerRequest(RemotingChannel channel, RemotingCommand request) {
        try (Mutex.Hold hold = mutex.hold()) {
            state.onPush(channel, request);
        } catch (RuntimeException | OutOfMemoryError e) {
            // Force a reconnect, so that the broker requeues the deliveries that did not reach a
            // consumer.
            detach(channel, "Failed to read a delivery: " + e);
        }
    }

    /** Resumes the link on a socket that has completed its handshake. */
    void attach(
            RemotingChannel channel,
            AcknowledgementSocket second,
            String name,
            boolean hasExpired,
            boolean batches) {
        try (Mutex.Hold hold = mutex.hold()) {
            if (hasEnded()) {
                channel.close();
                return;
            }
            state.attach(channel);
            acknowledgements = second;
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
            state.detach(channel, reason);
        }
    }

    /** Shuts the link down permanently, and fails all pending and future requests. */
    void end(WireException reason) {
        try (Mutex.Hold hold = mutex.hold()) {
            if (hasEnded()) {
                return;
            }
            state.end(reason);
            submitDeferred();
            listener.onProblem(BrokerErrors.toException(reason));
        }
    }

    void heartbeatIfDue(long intervalMs) {
        try (Mutex.Hold hold = mutex.hold()) {
            state.heartbeatIfDue(intervalMs)
                    .ifPresent(heartbeat -> requireNonNull(acknowledgements).check(heartbeat));
        }
    }

    /** Calls the state machine with the mutex held. */
    <T> T apply(Function<ResumableLink<?, ?>, T> call) {
        try (Mutex.Hold hold = mutex.hold()) {
            return call.apply(state);
        }
    }

    void run(Consumer<ResumableLink<?, ?>> call) {
        try (Mutex.Hold hold = mutex.hold()) {
            call.accept(state);
        }
    }

    /**
     * Sends queued requests for the given duration, subject to the limit on in-flight requests.
     * Returns false as soon as the socket is disconnected, and true early if a tick is wanted.
     */
    boolean transmitFor(long durationMs) throws InterruptedException {
        try (Mutex.Hold hold = mutex.hold()) {
            long leftNs = TimeUnit.MILLISECONDS.toNanos(durationMs);
            isTickWanted = false;
            listener.onTick();
            transmit();
            while (isConnected() && leftNs > 0) {
                leftNs = changed.awaitNanos(isTickWanted ? Math.min(leftNs, SOON_NS) : leftNs);
                transmit();
            }
            return isConnected();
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

    private final class Driver implements ResumableLink.Driver<RemotingChannel, Request> {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public Request newRequest(JmsOperation operation, byte[] body, long sequence) {
            return new Request(operation, body, sequence);
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored")
        public void write(RemotingChannel channel, Request request) {
            channel.call(request.toFrame(), ResumableLink.REQUEST_TIMEOUT_MS)
                    .whenComplete(
                            (response, error) -> onResponse(channel, request, response, error));
        }

        @Override
        public void onPush(JmsFields item) {
            listener.onDelivery(item);
        }

        @Override
        public void onDetached(RemotingChannel channel, String reason) {
            lossReason = reason;
            requireNonNull(acknowledgements).end();
            changed.signalAll();
            channel.close();
        }
    }
}
