package io.waystation.jms.session;

import static io.waystation.jms.error.JmsExceptions.linked;

import io.waystation.jms.link.Mutex;

import org.jspecify.annotations.Nullable;

import javax.jms.ConnectionConsumer;
import javax.jms.IllegalStateException;
import javax.jms.JMSException;
import javax.jms.ServerSession;
import javax.jms.ServerSessionPool;
import javax.jms.Session;

/**
 * Distributes messages to an application server's pool of sessions, which must belong to the same
 * connection. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class WaystationConnectionConsumer implements ConnectionConsumer {

    private static final long RETRY_DELAY_MS = 1_000;

    private final WaystationConnection connection;
    private final WaystationSession ownSession;
    private final WaystationConsumer consumer;
    private final ServerSessionPool pool;
    private final int maxMessages;

    interface Source {
        WaystationConsumer openIn(WaystationSession session) throws JMSException;
    }

    private WaystationConnectionConsumer(
            WaystationSession ownSession,
            WaystationConsumer consumer,
            ServerSessionPool pool,
            int maxMessages) {
        this.ownSession = ownSession;
        this.consumer = consumer;
        this.pool = pool;
        this.maxMessages = maxMessages;
        connection = ownSession.connection;
    }

    static ConnectionConsumer open(
            WaystationConnection connection,
            @Nullable ServerSessionPool pool,
            int maxMessages,
            Source source)
            throws JMSException {
        connection.checkOpen();
        if (pool == null || maxMessages < 1) {
            throw new JMSException(
                    "A connection consumer needs a session pool and a positive maxMessages");
        }
        WaystationSession session = connection.createSession();
        try {
            WaystationConnectionConsumer opened =
                    new WaystationConnectionConsumer(
                            session, source.openIn(session), pool, maxMessages);
            new Thread(opened::run, "waystation-jms-connection-consumer").start();
            return opened;
        } catch (JMSException e) {
            session.close();
            throw e;
        }
    }

    private void run() {
        try {
            while (awaitMessage(Long.MAX_VALUE)) {
                try {
                    load(pool.getServerSession());
                } catch (JMSException | RuntimeException e) {
                    connection.report(
                            linked(new JMSException("Failed to start a server session: " + e), e));
                    Thread.sleep(RETRY_DELAY_MS);
                }
            }
        } catch (JMSException | InterruptedException e) {
            if (!connection.link.hasEnded()) {
                connection.report(
                        linked(new JMSException("A connection consumer stopped: " + e), e));
            }
        }
    }

    private boolean awaitMessage(long timeoutNs) throws JMSException {
        try (Mutex.Hold hold = connection.link.mutex().hold()) {
            return consumer.awaitMessage(System.nanoTime(), timeoutNs);
        }
    }

    private void load(ServerSession serverSession) throws JMSException {
        Session session = serverSession.getSession();
        if (!(session instanceof WaystationSession)
                || ((WaystationSession) session).connection != connection) {
            throw new IllegalStateException(
                    "The pool's sessions must belong to the consumer's connection");
        }
        Dispatcher target = ((WaystationSession) session).dispatcher;
        try (Mutex.Hold hold = connection.link.mutex().hold()) {
            if (target.isShutDown()) {
                throw new IllegalStateException("The pool returned a closed session");
            }
            for (int i = 0; i < maxMessages && awaitMessage(0); i++) {
                target.assign(consumer.buffer.take());
            }
        }
        // Start the server session even if it was assigned no messages, because it returns to its
        // pool only after it has run.
        serverSession.start();
    }

    @Override
    public ServerSessionPool getServerSessionPool() throws JMSException {
        consumer.checkOpen();
        return pool;
    }

    @Override
    public void close() throws JMSException {
        ownSession.close();
    }
}
