package io.waystation.jms.session;

import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.link.Mutex;
import io.waystation.jms.link.Request;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

import javax.jms.Destination;
import javax.jms.IllegalStateException;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageFormatException;
import javax.jms.MessageListener;
import javax.jms.Queue;
import javax.jms.QueueReceiver;
import javax.jms.Topic;
import javax.jms.TopicSubscriber;

/** A consumer of a queue or subscription. Used by its session's thread; any thread may close it. */
public final class WaystationConsumer implements QueueReceiver, TopicSubscriber, BodyReceiver {

    /** The timeout value that makes a receive call return without waiting for new messages. */
    public static final long NO_WAIT = -1;

    /**
     * The additional time that a timed-out {@code receive} call waits for the broker to confirm
     * that no message is available, which may take a scan of the whole queue.
     */
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    /** That wait ends earlier if the broker answers nothing for this long, not even a heartbeat. */
    private static final long SILENCE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    final PrefetchBuffer buffer;
    final JmsAddress address;
    private final WaystationSession session;
    private final WaystationConnection connection;
    private final BrokerLink link;
    private final Dispatcher dispatcher;
    private final long number;
    private final Destination destination;
    private final @Nullable String selector;
    private final boolean noLocal;
    private volatile @Nullable MessageListener listener;
    private boolean isClosing;
    private boolean isReceiving;
    private volatile @Nullable Request closeRequest;

    private WaystationConsumer(WaystationSession session, JmsFields definition, int prefetch) {
        this.session = session;
        connection = session.connection;
        link = connection.link;
        dispatcher = session.dispatcher;
        number = link.nextNumber();
        address = definition.get(JmsField.DESTINATION);
        destination = connection.destinations.resolve(address);
        selector = definition.find(JmsField.SELECTOR);
        noLocal = definition.is(JmsField.NO_LOCAL);
        buffer =
                new PrefetchBuffer(
                        link,
                        connection.url,
                        prefetch,
                        number,
                        dispatcher::wake,
                        this::reportIfListening);
    }

    private void reportIfListening(JMSException refusal) {
        if (listener() != null) {
            connection.report(refusal);
        }
    }

    /** Opens a consumer on the broker. */
    static WaystationConsumer open(WaystationSession session, ConsumerDefinition definition)
            throws JMSException {
        WaystationConsumer consumer =
                new WaystationConsumer(session, definition.fields, definition.prefetch);
        consumer.link.createResource(
                consumer,
                JmsOperation.OPEN_CONSUMER,
                definition.fields.with(JmsField.CONSUMER, consumer.number));
        try (Mutex.Hold hold = consumer.link.mutex().hold()) {
            session.checkOpen();
            session.connection.buffers.put(consumer.number, consumer.buffer);
            session.dispatcher.add(consumer);
        } catch (IllegalStateException closedMeanwhile) {
            consumer.close();
            throw closedMeanwhile;
        }
        return consumer;
    }

    @Override
    public @Nullable Message receive() throws JMSException {
        return receive(0);
    }

    @Override
    public @Nullable Message receive(long timeoutMs) throws JMSException {
        return receiveAs(message -> message, timeoutMs);
    }

    @Override
    public @Nullable Message receiveNoWait() throws JMSException {
        return receive(NO_WAIT);
    }

    @Override
    public <T> @Nullable T receiveBody(Class<T> type, long timeoutMs) throws JMSException {
        return receiveAs(
                message -> {
                    T body = message.getBody(type);
                    if (body == null) {
                        throw new MessageFormatException("The message has no body");
                    }
                    return body;
                },
                timeoutMs);
    }

    private interface Extractor<T> {
        T from(Message message) throws JMSException;
    }

    private <T> @Nullable T receiveAs(Extractor<T> extractor, long timeoutMs) throws JMSException {
        checkOpen();
        if (listener != null) {
            throw new IllegalStateException(
                    "A consumer with a MessageListener cannot receive synchronously");
        }
        long startNs = System.nanoTime();
        long timeoutNs =
                timeoutMs == 0
                        ? Long.MAX_VALUE
                        : TimeUnit.MILLISECONDS.toNanos(Math.max(0, timeoutMs));
        while (true) {
            try (Dispatcher.ActiveDelivery active = nextDelivery(startNs, timeoutNs)) {
                if (active == null) {
                    return null;
                }
                Message message =
                        connection.reader.readDelivered(
                                active.delivery, address, session.acknowledgement(active.delivery));
                if (message != null) {
                    T result = extract(extractor, message, active.delivery);
                    if (session.work.addReceived(active.delivery, active.isLastBuffered)) {
                        return result;
                    }
                }
            }
        }
    }

    /**
     * Extracts the result of a receive call, such as the body, from a message. If that fails in a
     * session that acknowledges automatically, the message is put back for the next receive. In
     * other sessions it counts as delivered.
     */
    private <T> T extract(Extractor<T> extractor, Message message, JmsFields delivery)
            throws JMSException {
        try {
            return extractor.from(message);
        } catch (JMSException | RuntimeException | Error e) {
            try (Mutex.Hold hold = link.mutex().hold()) {
                if (session.work.isAutomatic()) {
                    buffer.putBack(delivery);
                } else {
                    session.work.addDelivery(delivery);
                }
            }
            throw e;
        }
    }

    private Dispatcher.@Nullable ActiveDelivery nextDelivery(long startNs, long timeoutNs)
            throws JMSException {
        try (Mutex.Hold hold = link.mutex().hold()) {
            session.work.checkNotAborted();
            isReceiving = true;
            try {
                return awaitMessage(startNs, timeoutNs) || drain()
                        ? dispatcher.begin(buffer.take(), this, null)
                        : null;
            } finally {
                isReceiving = false;
                buffer.setAwaited(false);
            }
        }
    }

    /**
     * Waits until a message can be taken; returns false on timeout or close. The caller holds the
     * mutex.
     */
    boolean awaitMessage(long startNs, long timeoutNs) throws JMSException {
        while (isActive()) {
            link.checkUsable();
            if (connection.isDelivering() && buffer.fill()) {
                return true;
            }
            buffer.checkNotRefused();
            long leftNs = timeoutNs - (System.nanoTime() - startNs);
            if (leftNs <= 0) {
                break;
            }
            dispatcher.awaitChange(leftNs);
        }
        return false;
    }

    /**
     * Fetches the messages that are already available on the broker, so that a receive with a short
     * timeout does not miss them. Returns whether a message is now buffered.
     */
    private boolean drain() throws JMSException {
        long startNs = System.nanoTime();
        Request request = null;
        buffer.setAwaited(true);
        while (isActive() && connection.isDelivering() && drainTimeLeftNs(startNs) > 0) {
            if (!buffer.isEmpty()) {
                return true;
            } else if (request == null && buffer.canGrant()) {
                request = buffer.drain();
            } else if (request != null && request.isDone()) {
                request.await();
                break;
            } else {
                dispatcher.awaitChange(drainTimeLeftNs(startNs));
            }
        }
        return false;
    }

    private long drainTimeLeftNs(long startNs) {
        long aliveForNs = Math.max(0, link.responseTimes().lastResponseNs() - startNs);
        return Math.min(DRAIN_TIMEOUT_NS, aliveForNs + SILENCE_TIMEOUT_NS)
                - (System.nanoTime() - startNs);
    }

    private boolean isActive() {
        return !isClosing && !dispatcher.isShutDown();
    }

    /**
     * Returns the consumer's message listener, or null if it has none or is closing. The caller
     * holds the connection's mutex.
     */
    @Nullable MessageListener listener() {
        return isClosing ? null : listener;
    }

    @Override
    public @Nullable MessageListener getMessageListener() throws JMSException {
        checkOpen();
        return listener;
    }

    @Override
    public void setMessageListener(@Nullable MessageListener newListener) throws JMSException {
        try (Mutex.Hold hold = link.mutex().hold()) {
            checkOpen();
            if (isReceiving && newListener != null) {
                throw new IllegalStateException(
                        "A MessageListener cannot be set while a receive is in progress");
            }
            if (listener != null && newListener == null) {
                buffer.giveBack(JmsOperation.RECALL);
            }
            listener = newListener;
            dispatcher.listenersChanged();
        }
    }

    @Override
    public @Nullable String getMessageSelector() throws JMSException {
        checkOpen();
        return selector;
    }

    @Override
    public Queue getQueue() throws JMSException {
        checkOpen();
        return (Queue) destination;
    }

    @Override
    public Topic getTopic() throws JMSException {
        checkOpen();
        return (Topic) destination;
    }

    @Override
    public boolean getNoLocal() throws JMSException {
        checkOpen();
        return noLocal;
    }

    @Override
    public void close() throws JMSException {
        link.awaitWhileConnected(beginClose());
    }

    /**
     * Starts closing the consumer. Waits until any delivery in progress has finished, then submits
     * the close request to the broker without waiting for the response.
     */
    Request beginClose() {
        try (Mutex.Hold hold = link.mutex().hold()) {
            isClosing = true;
            dispatcher.wake();
            dispatcher.awaitIdle(this);
            if (closeRequest == null) {
                dispatcher.remove(this);
                connection.buffers.remove(number);
                link.forgetResource(this);
                session.work.flushLazyAcknowledgements();
                closeRequest = buffer.giveBack(JmsOperation.CLOSE_CONSUMER);
            }
            return closeRequest;
        }
    }

    void checkOpen() throws IllegalStateException {
        if (closeRequest != null) {
            throw new IllegalStateException("The consumer is closed");
        }
    }
}
