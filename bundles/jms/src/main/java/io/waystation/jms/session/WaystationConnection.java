package io.waystation.jms.session;

import io.waystation.jms.destination.DestinationSyntax;
import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.link.ConnectionUrl;
import io.waystation.jms.link.LinkSupervisor;
import io.waystation.jms.link.Mutex;
import io.waystation.jms.message.MessageCodec;
import io.waystation.wire.Credentials;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import javax.jms.ConnectionConsumer;
import javax.jms.ConnectionMetaData;
import javax.jms.Destination;
import javax.jms.ExceptionListener;
import javax.jms.IllegalStateException;
import javax.jms.InvalidClientIDException;
import javax.jms.JMSException;
import javax.jms.Queue;
import javax.jms.QueueConnection;
import javax.jms.ServerSessionPool;
import javax.jms.Session;
import javax.jms.Topic;
import javax.jms.TopicConnection;

/** A JMS connection, which continues on the new master after a failover. Thread-safe. */
public class WaystationConnection implements QueueConnection, TopicConnection {

    /** The session mode in which each message is acknowledged separately. */
    public static final int INDIVIDUAL_ACKNOWLEDGE = 4;

    private static final int ARTEMIS_INDIVIDUAL_ACKNOWLEDGE = 101;
    private static final Logger LOG = LoggerFactory.getLogger(WaystationConnection.class);

    final ConnectionUrl url;
    final DestinationSyntax syntax;
    final BrokerLink link;
    final ConnectionDestinations destinations;
    final MessageReader reader;

    /**
     * The prefetch buffers of the open consumers, by consumer number. Guarded by the connection's
     * mutex.
     */
    final Map<Long, PrefetchBuffer> buffers = new HashMap<>();

    /** Counts the unconfirmed sends for which the application has chosen not to wait. */
    final AtomicInteger unawaitedSends = new AtomicInteger();

    private final Domain domain;
    private final List<WaystationSession> sessions = new CopyOnWriteArrayList<>();
    private final CallbackThread problemThread = new CallbackThread("waystation-jms-exception");

    /** These are reported during a close too, because it waits for the last requests. */
    final LateFailures lateFailures =
            new LateFailures(
                    problemThread::execute,
                    problem -> notifyListener(this.exceptionListener, problem));

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final LinkSupervisor supervisor;
    private volatile @Nullable String clientId;
    private volatile @Nullable ExceptionListener exceptionListener;
    private volatile boolean isUsed;
    private volatile boolean isStarted;
    private volatile boolean isClosing;

    /** Connects to the cluster. */
    public WaystationConnection(
            ConnectionUrl url,
            Optional<Credentials> credentials,
            DestinationSyntax syntax,
            Domain domain)
            throws JMSException {
        this.url = url;
        this.syntax = syntax;
        this.domain = domain;
        link = new BrokerLink(new LinkEvents());
        destinations = new ConnectionDestinations(link);
        reader = new MessageReader(link, new MessageCodec(url.allowedClasses(), destinations));
        supervisor = LinkSupervisor.connect(link, url, credentials, syntax.isVendor());
    }

    /** Rejects a value that is not a session mode. */
    public static void checkSessionMode(int mode) throws JMSException {
        if ((mode < Session.SESSION_TRANSACTED || mode > Session.DUPS_OK_ACKNOWLEDGE)
                && !isIndividual(mode)) {
            throw new JMSException("Invalid session mode: " + mode);
        }
    }

    static boolean isIndividual(int mode) {
        return mode == INDIVIDUAL_ACKNOWLEDGE || mode == ARTEMIS_INDIVIDUAL_ACKNOWLEDGE;
    }

    @Override
    public WaystationSession createSession() throws JMSException {
        return createSession(Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public WaystationSession createSession(int mode) throws JMSException {
        return createSession(mode == Session.SESSION_TRANSACTED, mode);
    }

    @Override
    public WaystationSession createSession(boolean transacted, int mode) throws JMSException {
        return register(new WaystationSession(this, Domain.ANY, sessionMode(transacted, mode)));
    }

    @Override
    public WaystationSession createQueueSession(boolean transacted, int mode) throws JMSException {
        return register(new WaystationSession(this, Domain.QUEUE, sessionMode(transacted, mode)));
    }

    @Override
    public WaystationSession createTopicSession(boolean transacted, int mode) throws JMSException {
        return register(new WaystationSession(this, Domain.TOPIC, sessionMode(transacted, mode)));
    }

    private static int sessionMode(boolean transacted, int mode) throws JMSException {
        if (transacted) {
            return Session.SESSION_TRANSACTED;
        }
        checkSessionMode(mode);
        // Treat (false, SESSION_TRANSACTED) as AUTO_ACKNOWLEDGE, because code written for
        // application servers commonly passes (false, 0).
        return mode == Session.SESSION_TRANSACTED ? Session.AUTO_ACKNOWLEDGE : mode;
    }

    final <S extends WaystationSession> S register(S session) throws JMSException {
        try (Mutex.Hold hold = link.mutex().hold()) {
            markUsed();
            link.checkUsable();
            sessions.add(session);
            return session;
        }
    }

    void unregister(WaystationSession session) {
        sessions.remove(session);
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Destination destination,
            @Nullable String selector,
            ServerSessionPool pool,
            int maxMessages)
            throws JMSException {
        return WaystationConnectionConsumer.open(
                this, pool, maxMessages, session -> session.createConsumer(destination, selector));
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Queue queue, @Nullable String selector, ServerSessionPool pool, int maxMessages)
            throws JMSException {
        return WaystationConnectionConsumer.open(
                this, pool, maxMessages, session -> session.createConsumer(queue, selector));
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Topic topic, @Nullable String selector, ServerSessionPool pool, int maxMessages)
            throws JMSException {
        return WaystationConnectionConsumer.open(
                this, pool, maxMessages, session -> session.createConsumer(topic, selector));
    }

    @Override
    public ConnectionConsumer createDurableConnectionConsumer(
            Topic topic,
            String name,
            @Nullable String selector,
            ServerSessionPool pool,
            int maxMessages)
            throws JMSException {
        domain.require(Domain.TOPIC);
        return WaystationConnectionConsumer.open(
                this,
                pool,
                maxMessages,
                session -> session.createDurableConsumer(topic, name, selector, false));
    }

    @Override
    public ConnectionConsumer createSharedConnectionConsumer(
            Topic topic,
            String name,
            @Nullable String selector,
            ServerSessionPool pool,
            int maxMessages)
            throws JMSException {
        domain.require(Domain.TOPIC);
        return WaystationConnectionConsumer.open(
                this,
                pool,
                maxMessages,
                session -> session.createSharedConsumer(topic, name, selector));
    }

    @Override
    public ConnectionConsumer createSharedDurableConnectionConsumer(
            Topic topic,
            String name,
            @Nullable String selector,
            ServerSessionPool pool,
            int maxMessages)
            throws JMSException {
        domain.require(Domain.TOPIC);
        return WaystationConnectionConsumer.open(
                this,
                pool,
                maxMessages,
                session -> session.createSharedDurableConsumer(topic, name, selector));
    }

    @Override
    public @Nullable String getClientID() throws JMSException {
        checkOpen();
        return clientId;
    }

    @Override
    public void setClientID(@Nullable String id) throws JMSException {
        checkOpen();
        if (clientId != null || isUsed) {
            throw new IllegalStateException(
                    "The client ID can be set only once, before the connection is used");
        }
        if (id == null || !JmsAddress.isValidName(id)) {
            throw new InvalidClientIDException(
                    "A client ID must have 1 to 255 characters and no control characters");
        }
        link.createResource(
                id, JmsOperation.SET_CLIENT_ID, new JmsFields().with(JmsField.CLIENT_ID, id));
        clientId = id;
    }

    @Override
    public ConnectionMetaData getMetaData() throws JMSException {
        checkOpen();
        return new ProviderMetaData();
    }

    @Override
    public @Nullable ExceptionListener getExceptionListener() throws JMSException {
        checkOpen();
        return exceptionListener;
    }

    @Override
    public void setExceptionListener(@Nullable ExceptionListener listener) throws JMSException {
        checkOpen();
        exceptionListener = listener;
    }

    @Override
    public void start() throws JMSException {
        try (Mutex.Hold hold = link.mutex().hold()) {
            markUsed();
            link.checkUsable();
            isStarted = !isClosing;
            wakeSessions();
        }
    }

    @Override
    public void stop() throws JMSException {
        try (Mutex.Hold hold = link.mutex().hold()) {
            checkOpen();
            for (WaystationSession session : sessions) {
                session.dispatcher.checkNotInListener("stop its own connection");
            }
            isStarted = false;
            sessions.forEach(session -> session.dispatcher.awaitIdle());
        }
    }

    @Override
    public void close() throws JMSException {
        if (!beginClose()) {
            closed.join();
            return;
        }
        try {
            supervisor.beginClose();
            // Stop delivery in all sessions before closing any, because a running listener may use
            // any session of the connection.
            sessions.forEach(session -> session.dispatcher.beginShutdown());
            sessions.forEach(session -> session.dispatcher.shutDown());
            List<WaystationSession> closing = new ArrayList<>(sessions);
            for (WaystationSession session : closing) {
                try {
                    session.release();
                } catch (JMSException e) {
                    LOG.warn("Failed to close a session; disconnecting frees its resources", e);
                }
            }
            supervisor.close();
            for (WaystationSession session : closing) {
                session.work.credit.throwFailure();
            }
        } finally {
            closed.complete(true);
        }
    }

    /** Stops delivery; returns false if another call is closing or has closed the connection. */
    private boolean beginClose() throws JMSException {
        try (Mutex.Hold hold = link.mutex().hold()) {
            for (WaystationSession session : sessions) {
                session.checkNotInListener("close its own connection");
            }
            boolean isFirst = !isClosing;
            isClosing = true;
            isStarted = false;
            return isFirst;
        }
    }

    /**
     * Sends the acknowledgements that have returned to the application, because its next send may
     * need the room of their messages. The caller holds the mutex.
     */
    void flushSecuredAcknowledgements() {
        // Whoever holds some has asked for a tick, so a mere producer need not visit each session.
        if (link.isTickWanted()) {
            sessions.forEach(session -> session.work.flushSecuredAcknowledgements());
        }
    }

    /**
     * Returns whether messages may be delivered. Buffered messages are withheld during a failover,
     * since the broker may requeue them.
     */
    boolean isDelivering() {
        return isStarted && link.isConnected();
    }

    /**
     * Notifies the connection's exception listener of an asynchronous error, which cannot be thrown
     * to an application call.
     */
    void report(JMSException problem) {
        if (isClosing) {
            return;
        }
        ExceptionListener listener = exceptionListener;
        problemThread.execute(() -> notifyListener(listener, problem));
    }

    private void notifyListener(@Nullable ExceptionListener listener, JMSException problem) {
        LOG.warn("Problem on the connection to {}: {}", url, problem.getMessage());
        if (listener != null) {
            listener.onException(problem);
        }
    }

    private void wakeSessions() {
        sessions.forEach(session -> session.dispatcher.wake());
    }

    private void markUsed() throws JMSException {
        checkOpen();
        isUsed = true;
    }

    void checkOpen() throws IllegalStateException {
        if (closed.isDone()) {
            throw new IllegalStateException("The connection is closed");
        }
    }

    @Override
    public String toString() {
        return "WaystationConnection[" + url + ", id=" + link.id() + "]";
    }

    private final class LinkEvents implements BrokerLink.Listener {
        @Override
        public void onDelivery(JmsFields item) {
            PrefetchBuffer buffer = buffers.get(item.get(JmsField.CONSUMER));
            if (buffer != null) {
                buffer.add(item);
            }
        }

        @Override
        public void onConnected(boolean hasExpired) {
            buffers.values().forEach(buffer -> buffer.onConnected(hasExpired));
            if (hasExpired) {
                sessions.forEach(session -> session.dispatcher.discardAssigned());
            }
            wakeSessions();
        }

        @Override
        public void onTick() {
            long nowNs = System.nanoTime();
            buffers.values().forEach(buffer -> buffer.giveBackIfStale(nowNs));
            sessions.forEach(session -> session.work.flushLazyAcknowledgements());
        }

        @Override
        public void onProblem(JMSException problem) {
            report(problem);
            wakeSessions();
        }
    }
}
