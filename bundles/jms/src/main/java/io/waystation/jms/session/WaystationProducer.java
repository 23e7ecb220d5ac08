package io.waystation.jms.session;

import org.jspecify.annotations.Nullable;

import javax.jms.CompletionListener;
import javax.jms.Destination;
import javax.jms.IllegalStateException;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.Queue;
import javax.jms.QueueSender;
import javax.jms.Topic;
import javax.jms.TopicPublisher;

/** A producer, with or without a fixed destination. Used by its session's thread. */
public final class WaystationProducer extends SendOptions implements QueueSender, TopicPublisher {

    private final WaystationSession session;
    private final @Nullable Destination fixedDestination;
    private volatile boolean isClosed;

    WaystationProducer(WaystationSession session, @Nullable Destination fixedDestination) {
        this.session = session;
        this.fixedDestination = fixedDestination;
    }

    @Override
    public void send(Message message) throws JMSException {
        session.sender.send(fixed(), message, this, null);
    }

    @Override
    public void send(Message message, int mode, int priority, long timeToLiveMs)
            throws JMSException {
        session.sender.send(fixed(), message, with(mode, priority, timeToLiveMs), null);
    }

    @Override
    public void send(Message message, CompletionListener listener) throws JMSException {
        session.sender.send(fixed(), message, this, required(listener));
    }

    @Override
    public void send(
            Message message, int mode, int priority, long timeToLiveMs, CompletionListener listener)
            throws JMSException {
        session.sender.send(
                fixed(), message, with(mode, priority, timeToLiveMs), required(listener));
    }

    @Override
    public void send(Destination destination, Message message, CompletionListener listener)
            throws JMSException {
        session.sender.send(given(destination), message, this, required(listener));
    }

    @Override
    public void send(
            Destination destination,
            Message message,
            int mode,
            int priority,
            long timeToLiveMs,
            CompletionListener listener)
            throws JMSException {
        session.sender.send(
                given(destination),
                message,
                with(mode, priority, timeToLiveMs),
                required(listener));
    }

    @Override
    public void send(Destination destination, Message message) throws JMSException {
        session.sender.send(given(destination), message, this, null);
    }

    @Override
    public void send(
            Destination destination, Message message, int mode, int priority, long timeToLiveMs)
            throws JMSException {
        session.sender.send(given(destination), message, with(mode, priority, timeToLiveMs), null);
    }

    @Override
    public void send(Queue queue, Message message) throws JMSException {
        session.sender.send(given(queue), message, this, null);
    }

    @Override
    public void send(Queue queue, Message message, int mode, int priority, long timeToLiveMs)
            throws JMSException {
        session.sender.send(given(queue), message, with(mode, priority, timeToLiveMs), null);
    }

    @Override
    public void publish(Topic topic, Message message) throws JMSException {
        session.sender.send(given(topic), message, this, null);
    }

    @Override
    public void publish(Topic topic, Message message, int mode, int priority, long timeToLiveMs)
            throws JMSException {
        session.sender.send(given(topic), message, with(mode, priority, timeToLiveMs), null);
    }

    @Override
    public void publish(Message message) throws JMSException {
        send(message);
    }

    @Override
    public void publish(Message message, int mode, int priority, long timeToLiveMs)
            throws JMSException {
        send(message, mode, priority, timeToLiveMs);
    }

    private Destination fixed() throws JMSException {
        checkOpen();
        if (fixedDestination == null) {
            throw new UnsupportedOperationException(
                    "This producer has no destination; pass one to send");
        }
        return fixedDestination;
    }

    private Destination given(@Nullable Destination destination) throws JMSException {
        checkOpen();
        if (fixedDestination != null) {
            throw new UnsupportedOperationException(
                    "Do not pass a destination: this producer is bound to " + fixedDestination);
        }
        if (destination == null) {
            throw new InvalidDestinationException("The destination must not be null");
        }
        return destination;
    }

    private static CompletionListener required(@Nullable CompletionListener listener) {
        if (listener == null) {
            throw new IllegalArgumentException("The CompletionListener must not be null");
        }
        return listener;
    }

    @Override
    public @Nullable Destination getDestination() throws JMSException {
        checkOpen();
        return fixedDestination;
    }

    @Override
    public @Nullable Queue getQueue() throws JMSException {
        return (Queue) getDestination();
    }

    @Override
    public @Nullable Topic getTopic() throws JMSException {
        return (Topic) getDestination();
    }

    @Override
    public void close() throws JMSException {
        session.asyncSends.awaitBefore("close its own producer");
        isClosed = true;
        session.work.credit.throwFailure();
    }

    @Override
    void checkOpen() throws JMSException {
        session.checkOpen();
        if (isClosed) {
            throw new IllegalStateException("The producer is closed");
        }
    }
}
