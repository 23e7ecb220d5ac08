package io.waystation.jmstests.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMJOIN;
import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static javax.transaction.xa.XAResource.TMRESUME;
import static javax.transaction.xa.XAResource.TMSUCCESS;
import static javax.transaction.xa.XAResource.TMSUSPEND;

import io.waystation.jmstests.TestXid;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import javax.jms.JMSException;
import javax.jms.MessageConsumer;
import javax.jms.TransactionInProgressException;
import javax.jms.XAConnection;
import javax.jms.XAConnectionFactory;
import javax.jms.XAJMSContext;
import javax.jms.XASession;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Tests distributed transactions (JMS 2.0, chapter 11). */
class XaTest extends SpecFixture {
    private final TestXid xid = new TestXid();
    private XAConnection xaConnection;
    private XASession xa;
    private XAResource resource;

    @BeforeEach
    void connectXa() throws JMSException {
        xaConnection = closeLater(((XAConnectionFactory) factory).createXAConnection());
        xaConnection.start();
        xa = xaConnection.createXASession();
        resource = xa.getXAResource();
    }

    private void replaceMessage() throws Exception {
        send(queue, "old");
        resource.start(xid, TMNOFLAGS);
        try (MessageConsumer consumer = xa.createConsumer(queue)) {
            assertEquals("old", text(next(consumer)));
        }
        sendIn(xa, queue, "new");
    }

    @Test
    void commitsInOnePhase() throws Exception {
        replaceMessage();
        resource.end(xid, TMSUCCESS);
        expectInQueue();
        resource.commit(xid, true);
        expectInQueue("new");
    }

    @ParameterizedTest
    @ValueSource(ints = {TMSUCCESS, TMFAIL})
    void rollsBack(int flag) throws Exception {
        replaceMessage();
        resource.end(xid, flag);
        resource.rollback(xid);
        expectInQueue("old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherConnectionRecoversAPreparedBranch(boolean commits) throws Exception {
        replaceMessage();
        resource.end(xid, TMSUCCESS);
        assertEquals(XAResource.XA_OK, resource.prepare(xid));
        xaConnection.close();
        expectInQueue();
        connectXa();
        assertTrue(xid.isInDoubtAt(resource));
        if (commits) {
            resource.commit(xid, false);
        } else {
            resource.rollback(xid);
        }
        assertFalse(xid.isInDoubtAt(resource));
        expectInQueue(commits ? "new" : "old");
    }

    @Test
    void suspendedBranchIsIsolatedFromOtherBranches() throws Exception {
        resource.start(xid, TMNOFLAGS);
        sendIn(xa, queue, "a");
        resource.end(xid, TMSUSPEND);
        Xid inner = new TestXid();
        resource.start(inner, TMNOFLAGS);
        sendIn(xa, queue, "inner");
        resource.end(inner, TMSUCCESS);
        resource.rollback(inner);
        resource.start(xid, TMRESUME);
        sendIn(xa, queue, "b");
        resource.end(xid, TMSUCCESS);
        resource.commit(xid, true);
        expectInQueue("a", "b");
    }

    @Test
    void aContextJoinsABranch() throws Exception {
        XAJMSContext context = closeLater(((XAConnectionFactory) factory).createXAContext());
        assertTrue(resource.isSameRM(context.getXAResource()));
        replaceMessage();
        context.getXAResource().start(xid, TMJOIN);
        context.createProducer().send(queue, "joined");
        resource.end(xid, TMSUCCESS);
        context.getXAResource().end(xid, TMSUCCESS);
        resource.commit(xid, true);
        expectInQueue("new", "joined");
    }

    @Test
    void misuseRaisesTheSpecifiedCodes() throws Exception {
        assertEachThrows(TransactionInProgressException.class, xa::commit, xa::rollback);
        assertCode(XAException.XAER_NOTA, () -> resource.prepare(xid));
        assertCode(XAException.XAER_NOTA, () -> resource.commit(xid, false));
        assertCode(XAException.XAER_NOTA, () -> resource.start(xid, TMJOIN));
        assertCode(XAException.XAER_INVAL, () -> resource.start(xid, TMFAIL));
        resource.start(xid, TMNOFLAGS);
        assertCode(XAException.XAER_PROTO, () -> resource.prepare(xid));
        resource.end(xid, TMSUCCESS);
        assertCode(XAException.XAER_DUPID, () -> resource.start(xid, TMNOFLAGS));
    }

    private static void assertCode(int expected, Executable call) {
        assertEquals(expected, assertThrows(XAException.class, call).errorCode);
    }
}
