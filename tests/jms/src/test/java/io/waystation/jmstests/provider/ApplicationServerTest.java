package io.waystation.jmstests.provider;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.jmstests.JmsFixture;
import io.waystation.jmstests.TestXid;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import javax.jms.ConnectionConsumer;
import javax.jms.ServerSession;
import javax.jms.ServerSessionPool;
import javax.jms.Session;
import javax.jms.TransactionRolledBackException;
import javax.jms.XAConnection;
import javax.jms.XASession;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Tests the optional JMS facilities that application servers use. */
class ApplicationServerTest extends JmsFixture {
    private record PooledSession(Session session, BlockingQueue<ServerSession> pool)
            implements ServerSession {
        @Override
        public Session getSession() {
            return session;
        }

        @Override
        public void start() {
            Thread.ofPlatform()
                    .start(() -> {
                        session.run();
                        pool.add(this);
                    });
        }
    }

    @Test
    void aConnectionConsumerFeedsAPoolOfTransactedSessions() throws Exception {
        BlockingQueue<ServerSession> idle = new LinkedBlockingQueue<>();
        BlockingQueue<String> committed = new LinkedBlockingQueue<>();
        for (int i = 0; i < 3; i++) {
            Session pooled = connection.createSession(Session.SESSION_TRANSACTED);
            pooled.setMessageListener(message ->
                    runUnchecked(() -> {
                        if (message.getJMSRedelivered()) {
                            pooled.commit();
                            committed.add(text(message));
                        } else {
                            pooled.rollback();
                        }
                    }));
            idle.add(new PooledSession(pooled, idle));
        }
        ServerSessionPool pool =
                () -> {
                    try {
                        return idle.take();
                    } catch (InterruptedException e) {
                        throw JmsExceptions.interrupted(e);
                    }
                };
        ConnectionConsumer consumer = connection.createConnectionConsumer(queue, null, pool, 4);
        send(queue, numbers(0, 40));
        Set<String> missing = new HashSet<>(List.of(numbers(0, 40)));
        while (!missing.isEmpty()) {
            assertTrue(missing.remove(next(committed)));
        }
        consumer.close();
        send(queue, "later");
        expectInQueue("later");
    }

    @Test
    void workAfterATransactionTimeoutIsRefusedNotCommitted() throws Exception {
        XASession xa = connectXa().createXASession();
        XAResource resource = xa.getXAResource();
        Xid xid = new TestXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        CompletableFuture<Boolean> reaped = new CompletableFuture<>();
        Thread.ofPlatform()
                .start(() ->
                        check(
                                reaped,
                                () -> {
                                    resource.end(xid, XAResource.TMFAIL);
                                    resource.rollback(xid);
                                }));
        reaped.get();
        assertThrows(TransactionRolledBackException.class, () -> sendIn(xa, queue, "late"));
        expectInQueue();
    }

    @Test
    void aBranchOutlivesItsSession() throws Exception {
        XASession xa = connectXa().createXASession();
        Xid xid = new TestXid();
        xa.getXAResource().start(xid, XAResource.TMNOFLAGS);
        sendIn(xa, queue, "a");
        xa.close();
        xa.getXAResource().end(xid, XAResource.TMSUCCESS);
        xa.getXAResource().commit(xid, true);
        expectInQueue("a");
    }

    private XAConnection connectXa() throws Exception {
        XAConnection started = closeLater(factoryWith("").createXAConnection());
        started.start();
        return started;
    }
}
