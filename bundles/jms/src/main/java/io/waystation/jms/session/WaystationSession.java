package io.waystation.jms.session;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.link.Mutex;
import io.waystation.jms.link.Request;
import io.waystation.jms.message.WaystationBytesMessage;
import io.waystation.jms.message.WaystationMapMessage;
import io.waystation.jms.message.WaystationMessage;
import io.waystation.jms.message.WaystationObjectMessage;
import io.waystation.jms.message.WaystationStreamMessage;
import io.waystation.jms.message.WaystationTextMessage;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

import javax.jms.BytesMessage;
import javax.jms.Destination;
import javax.jms.IllegalStateException;
import javax.jms.JMSException;
import javax.jms.MapMessage;
import javax.jms.Message;
import javax.jms.MessageListener;
import javax.jms.ObjectMessage;
import javax.jms.Queue;
import javax.jms.QueueBrowser;
import javax.jms.QueueReceiver;
import javax.jms.QueueSender;
import javax.jms.QueueSession;
import javax.jms.StreamMessage;
import javax.jms.TemporaryQueue;
import javax.jms.TemporaryTopic;
import javax.jms.TextMessage;
import javax.jms.Topic;
import javax.jms.TopicPublisher;
import javax.jms.TopicSession;
import javax.jms.TopicSubscriber;

/** A JMS session. Used by one thread at a time; any thread may close it. */
public class WaystationSession implements QueueSession, TopicSession {

    final WaystationConnection connection;
    final Dispatcher dispatcher;
    final SessionWork work;
    final AsyncSends asyncSends;
    final MessageSender sender;
    private final Domain domain;
    private final int mode;
    private volatile @Nullable MessageListener listener;
    private volatile boolean isClosed;

    WaystationSession(WaystationConnection connection, Domain domain, int mode) {
        this.connection = connection;
        this.domain = domain;
        this.mode = mode;
        dispatcher = new Dispatcher(connection, this);
        work = new SessionWork(connection, dispatcher, mode);
        asyncSends = new AsyncSends(connection.link.mutex());
        sender = new MessageSender(connection, work, asyncSends);
    }

    @Override
    public Message createMessage() throws JMSException {
        checkOpen();
        return new WaystationMessage();
    }

    @Override
    public BytesMessage createBytesMessage() throws JMSException {
        checkOpen();
        return new WaystationBytesMessage();
    }

    @Override
    public MapMessage createMapMessage() throws JMSException {
        checkOpen();
        return new WaystationMapMessage();
    }

    @Override
    public StreamMessage createStreamMessage() throws JMSException {
        checkOpen();
        return new WaystationStreamMessage();
    }

    @Override
    public ObjectMessage createObjectMessage() throws JMSException {
        checkOpen();
        return new WaystationObjectMessage();
    }

    @Override
    public ObjectMessage createObjectMessage(@Nullable Serializable object) throws JMSException {
        ObjectMessage message = createObjectMessage();
        message.setObject(object);
        return message;
    }

    @Override
    public TextMessage createTextMessage() throws JMSException {
        return createTextMessage(null);
    }

    @Override
    public TextMessage createTextMessage(@Nullable String text) throws JMSException {
        checkOpen();
        return new WaystationTextMessage(text);
    }

    @Override
    public Queue createQueue(String name) throws JMSException {
        checkOpenFor(Domain.QUEUE);
        return (Queue) connection.syntax.create(name, true, connection.destinations);
    }

    @Override
    public TemporaryQueue createTemporaryQueue() throws JMSException {
        checkOpenFor(Domain.QUEUE);
        return (TemporaryQueue)
                connection.destinations.createTemporary(JmsAddress.Kind.TEMPORARY_QUEUE);
    }

    @Override
    public Topic createTopic(String name) throws JMSException {
        checkOpenFor(Domain.TOPIC);
        return (Topic) connection.syntax.create(name, false, connection.destinations);
    }

    @Override
    public TemporaryTopic createTemporaryTopic() throws JMSException {
        checkOpenFor(Domain.TOPIC);
        return (TemporaryTopic)
                connection.destinations.createTemporary(JmsAddress.Kind.TEMPORARY_TOPIC);
    }

    @Override
    public WaystationProducer createProducer(@Nullable Destination destination)
            throws JMSException {
        checkOpen();
        if (destination != null) {
            for (JmsAddress target : connection.syntax.parse(destination).targets()) {
                connection.destinations.verify(target);
            }
        }
        return new WaystationProducer(this, destination);
    }

    @Override
    public QueueSender createSender(@Nullable Queue queue) throws JMSException {
        return createProducer(queue);
    }

    @Override
    public TopicPublisher createPublisher(@Nullable Topic topic) throws JMSException {
        return createProducer(topic);
    }

    @Override
    public WaystationConsumer createConsumer(Destination destination) throws JMSException {
        return createConsumer(destination, null);
    }

    @Override
    public WaystationConsumer createConsumer(Destination destination, @Nullable String selector)
            throws JMSException {
        return createConsumer(destination, selector, false);
    }

    @Override
    public WaystationConsumer createConsumer(
            Destination destination, @Nullable String selector, boolean noLocal)
            throws JMSException {
        checkOpen();
        return WaystationConsumer.open(
                this, new ConsumerDefinition(connection, destination, selector).noLocal(noLocal));
    }

    @Override
    public QueueReceiver createReceiver(Queue queue) throws JMSException {
        return createConsumer(queue);
    }

    @Override
    public QueueReceiver createReceiver(Queue queue, @Nullable String selector)
            throws JMSException {
        return createConsumer(queue, selector);
    }

    @Override
    public TopicSubscriber createSubscriber(Topic topic) throws JMSException {
        return createConsumer(topic);
    }

    @Override
    public TopicSubscriber createSubscriber(Topic topic, @Nullable String selector, boolean noLocal)
            throws JMSException {
        return createConsumer(topic, selector, noLocal);
    }

    @Override
    public TopicSubscriber createDurableSubscriber(Topic topic, String name) throws JMSException {
        return createDurableConsumer(topic, name);
    }

    @Override
    public TopicSubscriber createDurableSubscriber(
            Topic topic, String name, @Nullable String selector, boolean noLocal)
            throws JMSException {
        return createDurableConsumer(topic, name, selector, noLocal);
    }

    @Override
    public WaystationConsumer createDurableConsumer(Topic topic, String name) throws JMSException {
        return createDurableConsumer(topic, name, null, false);
    }

    @Override
    public WaystationConsumer createDurableConsumer(
            Topic topic, String name, @Nullable String selector, boolean noLocal)
            throws JMSException {
        return WaystationConsumer.open(
                this, subscription(topic, name, selector).durable().noLocal(noLocal));
    }

    @Override
    public WaystationConsumer createSharedConsumer(Topic topic, String name) throws JMSException {
        return createSharedConsumer(topic, name, null);
    }

    @Override
    public WaystationConsumer createSharedConsumer(
            Topic topic, String name, @Nullable String selector) throws JMSException {
        return WaystationConsumer.open(this, subscription(topic, name, selector).shared());
    }

    @Override
    public WaystationConsumer createSharedDurableConsumer(Topic topic, String name)
            throws JMSException {
        return createSharedDurableConsumer(topic, name, null);
    }

    @Override
    public WaystationConsumer createSharedDurableConsumer(
            Topic topic, String name, @Nullable String selector) throws JMSException {
        return WaystationConsumer.open(
                this, subscription(topic, name, selector).shared().durable());
    }

    @Override
    public void unsubscribe(String name) throws JMSException {
        checkOpenFor(Domain.TOPIC);
        connection.link.call(
                JmsOperation.UNSUBSCRIBE,
                new JmsFields().with(JmsField.NAME, ConsumerDefinition.subscriptionName(name)));
    }

    private ConsumerDefinition subscription(Topic topic, String name, @Nullable String selector)
            throws JMSException {
        checkOpenFor(Domain.TOPIC);
        return new ConsumerDefinition(connection, topic, selector).named(name);
    }

    @Override
    public QueueBrowser createBrowser(Queue queue) throws JMSException {
        return createBrowser(queue, null);
    }

    @Override
    public QueueBrowser createBrowser(Queue queue, @Nullable String selector) throws JMSException {
        checkOpenFor(Domain.QUEUE);
        return new WaystationBrowser(this, queue, selector);
    }

    @Override
    public boolean getTransacted() throws JMSException {
        return getAcknowledgeMode() == SESSION_TRANSACTED;
    }

    @Override
    public int getAcknowledgeMode() throws JMSException {
        checkOpen();
        return mode;
    }

    /** Acknowledges all messages delivered so far, if the application acknowledges in this mode. */
    public void acknowledge() throws JMSException {
        checkOpen();
        if (mode == CLIENT_ACKNOWLEDGE || WaystationConnection.isIndividual(mode)) {
            work.acknowledge(takeWork());
        }
    }

    /** Returns what {@link Message#acknowledge} does for a delivered message. */
    JmsExceptions.Action acknowledgement(JmsFields delivery) {
        if (!WaystationConnection.isIndividual(mode)) {
            return this::acknowledge;
        }
        long id = delivery.get(JmsField.DELIVERY_ID);
        return () -> work.acknowledge(takeDelivery(id));
    }

    private UnitOfWork takeDelivery(long id) throws IllegalStateException {
        try (Mutex.Hold hold = connection.link.mutex().hold()) {
            checkOpen();
            return work.takeDelivery(id);
        }
    }

    @Override
    public void recover() throws JMSException {
        if (getTransacted()) {
            throw new IllegalStateException(
                    "A transacted session cannot recover; roll back instead");
        }
        work.rollBack();
    }

    @Override
    public void commit() throws JMSException {
        checkLocalTransaction();
        asyncSends.awaitBefore("commit its own session");
        work.commit(takeWork());
    }

    /**
     * Removes and returns the session's current unit of work. Throws if a concurrent close has
     * rolled it back, so that the caller does not report success.
     */
    private UnitOfWork takeWork() throws IllegalStateException {
        try (Mutex.Hold hold = connection.link.mutex().hold()) {
            checkOpen();
            return work.takeCurrent();
        }
    }

    @Override
    public void rollback() throws JMSException {
        checkLocalTransaction();
        asyncSends.awaitBefore("roll back its own session");
        work.rollBack();
    }

    void checkLocalTransaction() throws JMSException {
        if (!getTransacted()) {
            throw new IllegalStateException("The session is not transacted");
        }
    }

    @Override
    public @Nullable MessageListener getMessageListener() throws JMSException {
        checkOpen();
        return listener;
    }

    @Override
    public void setMessageListener(@Nullable MessageListener newListener) throws JMSException {
        checkOpen();
        listener = newListener;
    }

    @Override
    public void run() {
        runUnchecked(this::deliverAssigned);
    }

    private void deliverAssigned() throws IllegalStateException {
        MessageListener current = listener;
        if (current == null) {
            throw new IllegalStateException("The session has no MessageListener");
        }
        dispatcher.runAssigned(current);
    }

    @Override
    public void close() throws JMSException {
        release();
        work.credit.throwFailure();
    }

    /** Closes the session, without reporting a send that has failed on credit. */
    void release() throws JMSException {
        checkNotInListener("close its own session");
        dispatcher.shutDown();
        asyncSends.awaitBefore("close its own session");
        List<Request> requests = new ArrayList<>();
        try (Mutex.Hold hold = connection.link.mutex().hold()) {
            isClosed = true;
            work.close();
            if (!hasOpenBranch()) {
                requests.addAll(work.beginRollback(work.takeCurrent()));
            }
            dispatcher.consumers().forEach(consumer -> requests.add(consumer.beginClose()));
            connection.unregister(this);
        }
        for (Request request : requests) {
            connection.link.awaitWhileConnected(request);
        }
    }

    /** Returns whether the session's work belongs to an XA branch, which outlives the session. */
    boolean hasOpenBranch() {
        return false;
    }

    /**
     * Throws if it is called from a message listener or completion listener of this session. The
     * given action waits for listeners to return, so it would deadlock there.
     */
    public void checkNotInListener(String action) throws IllegalStateException {
        try (Mutex.Hold hold = connection.link.mutex().hold()) {
            dispatcher.checkNotInListener(action);
            asyncSends.checkNotInListener(action);
        }
    }

    private void checkOpenFor(Domain needed) throws IllegalStateException {
        checkOpen();
        domain.require(needed);
    }

    final boolean isOpen() {
        return !isClosed;
    }

    final void checkOpen() throws IllegalStateException {
        connection.checkOpen();
        if (isClosed) {
            throw new IllegalStateException("The session is closed");
        }
    }
}
