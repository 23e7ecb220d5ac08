package io.waystation.jms.session;

import javax.jms.JMSException;
import javax.jms.QueueSession;
import javax.jms.Session;
import javax.jms.TopicSession;
import javax.jms.TransactionInProgressException;
import javax.jms.XAQueueSession;
import javax.jms.XATopicSession;
import javax.transaction.xa.XAResource;

/**
 * A session that takes part in XA transactions. Outside a transaction it sends immediately and
 * acknowledges automatically. Used by one thread at a time.
 */
public final class WaystationXASession extends WaystationSession
        implements XAQueueSession, XATopicSession {

    private final XAResource resource;

    WaystationXASession(WaystationConnection connection, Domain domain) {
        super(connection, domain, AUTO_ACKNOWLEDGE);
        resource = new SessionXAResource(connection.link, work);
    }

    @Override
    public XAResource getXAResource() {
        return resource;
    }

    @Override
    public Session getSession() throws JMSException {
        checkOpen();
        return this;
    }

    @Override
    public QueueSession getQueueSession() throws JMSException {
        checkOpen();
        return this;
    }

    @Override
    public TopicSession getTopicSession() throws JMSException {
        checkOpen();
        return this;
    }

    @Override
    public int getAcknowledgeMode() throws JMSException {
        checkOpen();
        return SESSION_TRANSACTED;
    }

    @Override
    void checkLocalTransaction() throws JMSException {
        checkOpen();
        throw new TransactionInProgressException(
                "Only the transaction manager can commit or roll back an XA session");
    }

    @Override
    boolean hasOpenBranch() {
        return work.isTransacted();
    }
}
