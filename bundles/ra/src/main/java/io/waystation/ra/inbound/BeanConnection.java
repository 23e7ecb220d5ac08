package io.waystation.ra.inbound;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.ra.config.Connections;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import javax.jms.JMSException;
import javax.jms.Session;
import javax.jms.XAConnection;
import javax.resource.ResourceException;
import javax.resource.spi.endpoint.MessageEndpointFactory;

/**
 * One connection of a message-driven bean, with its sessions. It is discarded after a failure. One
 * thread starts and closes it; any thread may request its end.
 */
final class BeanConnection implements AutoCloseable {
    private final XAConnection connection;
    private final List<BeanSession> sessions = new ArrayList<>();

    /** The reason to close the connection: the first failure, or empty for a deactivation. */
    private final BlockingQueue<Optional<Throwable>> end = new LinkedBlockingQueue<>(1);

    private BeanConnection(XAConnection connection) {
        this.connection = connection;
    }

    /** Connects and opens the consumers, which request no messages until {@link #start}. */
    static BeanConnection open(
            WaystationConnectionFactory factory, ConsumerPlan plan, boolean isTransacted)
            throws JMSException {
        BeanConnection opened = new BeanConnection(Connections.open(factory, null, null));
        try {
            opened.openSessions(plan, isTransacted);
            return opened;
        } catch (JMSException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void openSessions(ConsumerPlan plan, boolean isTransacted) throws JMSException {
        if (plan.clientId != null) {
            connection.setClientID(plan.clientId);
        }
        connection.setExceptionListener(problem -> {
            // The provider has already restored and logged an expired connection.
            if (!"CONNECTION_EXPIRED".equals(problem.getErrorCode())) {
                fail(problem);
            }
        });
        for (int i = 0; i < plan.sessions; i++) {
            Session session =
                    isTransacted
                            ? connection.createXASession()
                            : connection.createSession(plan.acknowledgeMode);
            sessions.add(new BeanSession(session, plan.openConsumer(session), this::fail));
        }
    }

    void start(MessageEndpointFactory endpoints) throws JMSException, ResourceException {
        for (BeanSession session : sessions) {
            session.attach(endpoints);
        }
        connection.start();
    }

    private void fail(Throwable cause) {
        end.offer(Optional.of(cause));
    }

    void requestEnd() {
        end.offer(Optional.empty());
    }

    /** Waits for a failure, which it returns, or for {@link #requestEnd}. */
    Optional<Throwable> awaitEnd() throws InterruptedException {
        return end.take();
    }

    /** Waits for the calls to the bean that are in progress, and disconnects. */
    @Override
    public void close() throws JMSException {
        try {
            connection.close();
        } finally {
            sessions.forEach(BeanSession::release);
        }
    }
}
