package io.waystation.jms.session;

import static io.waystation.jms.error.JmsExceptions.linked;

import static java.util.Objects.requireNonNull;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.link.Mutex;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.function.Predicate;

import javax.jms.IllegalStateException;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageListener;

/**
 * Controls the delivery of a session's messages to the application. It calls the message listeners
 * one at a time, and lets {@code stop} and {@code close} wait for deliveries in progress.
 * Thread-safe.
 */
final class Dispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

    private final WaystationConnection connection;
    private final WaystationSession session;
    private final Mutex mutex;
    private final Condition changed;

    /**
     * The session's open consumers. The deque is rotated so that their listeners are served
     * round-robin.
     */
    private final Deque<WaystationConsumer> consumers = new ArrayDeque<>();

    /**
     * The deliveries in progress. There can be several, because a listener may call {@code receive}
     * on another consumer.
     */
    private final List<ActiveDelivery> activeDeliveries = new ArrayList<>();

    /**
     * The messages that a JMS {@code ConnectionConsumer} has assigned to this session for delivery.
     */
    private final Deque<JmsFields> assigned = new ArrayDeque<>();

    private boolean hasListenerThread;
    private boolean isShutDown;

    Dispatcher(WaystationConnection connection, WaystationSession session) {
        this.connection = connection;
        this.session = session;
        mutex = connection.link.mutex();
        changed = mutex.newCondition();
    }

    /**
     * One delivery in progress, from its removal from the prefetch buffer until this object is
     * closed.
     */
    final class ActiveDelivery implements AutoCloseable {
        final JmsFields delivery;
        final boolean isLastBuffered;
        private final @Nullable WaystationConsumer consumer;
        private final @Nullable MessageListener listener;
        private final Thread thread = Thread.currentThread();

        private ActiveDelivery(
                JmsFields delivery,
                @Nullable WaystationConsumer consumer,
                @Nullable MessageListener listener) {
            this.delivery = delivery;
            this.consumer = consumer;
            this.listener = listener;
            isLastBuffered = consumer == null || consumer.buffer.isEmpty();
        }

        @Override
        public void close() {
            try (Mutex.Hold hold = mutex.hold()) {
                activeDeliveries.remove(this);
                wake();
            }
        }
    }

    // The following methods must be called with the mutex held.

    void add(WaystationConsumer consumer) {
        consumers.add(consumer);
    }

    void remove(WaystationConsumer consumer) {
        consumers.remove(consumer);
        wake();
    }

    List<WaystationConsumer> consumers() {
        return new ArrayList<>(consumers);
    }

    boolean isShutDown() {
        return isShutDown;
    }

    void wake() {
        changed.signalAll();
    }

    @SuppressWarnings("WaitNotInLoop") // Each caller rechecks its condition in a loop.
    void awaitChange(long timeoutNs) throws JMSException {
        try {
            changed.awaitNanos(timeoutNs);
        } catch (InterruptedException e) {
            throw JmsExceptions.interrupted(e);
        }
    }

    ActiveDelivery begin(
            JmsFields delivery,
            @Nullable WaystationConsumer consumer,
            @Nullable MessageListener listener) {
        ActiveDelivery active = new ActiveDelivery(delivery, consumer, listener);
        activeDeliveries.add(active);
        return active;
    }

    /** Waits until the deliveries that are currently in progress on other threads have finished. */
    void awaitIdle() {
        awaitDeliveries(active -> true);
    }

    void awaitIdle(WaystationConsumer consumer) {
        awaitDeliveries(active -> active.consumer == consumer);
    }

    private void awaitDeliveries(Predicate<ActiveDelivery> filter) {
        List<ActiveDelivery> awaited = new ArrayList<>(activeDeliveries);
        awaited.removeIf(active -> active.thread == Thread.currentThread() || !filter.test(active));
        while (!Collections.disjoint(activeDeliveries, awaited)) {
            changed.awaitUninterruptibly();
        }
    }

    void checkNotInListener(String action) throws IllegalStateException {
        if (activeDeliveries.stream().anyMatch(active -> active.thread == Thread.currentThread())) {
            throw new IllegalStateException("A MessageListener must not " + action);
        }
    }

    void assign(JmsFields delivery) {
        assigned.add(delivery);
    }

    /**
     * Discards the messages that a connection consumer assigned to this session. Called after the
     * broker has requeued them.
     */
    void discardAssigned() {
        assigned.clear();
    }

    void listenersChanged() {
        if (!hasListenerThread && hasListeners()) {
            Thread thread = new Thread(this::runListeners, "waystation-jms-session");
            // Use a non-daemon thread, because applications rely on a message listener to keep the
            // JVM running after main returns.
            thread.setDaemon(false);
            thread.start();
            hasListenerThread = true;
        }
        wake();
    }

    private boolean hasListeners() {
        for (WaystationConsumer consumer : consumers) {
            if (consumer.listener() != null) {
                return true;
            }
        }
        return false;
    }

    private boolean hasEnded() {
        return isShutDown || connection.link.hasEnded();
    }

    // The following methods acquire the mutex themselves.

    /** Stops delivery permanently. Blocked {@code receive} calls return null. */
    void beginShutdown() {
        try (Mutex.Hold hold = mutex.hold()) {
            isShutDown = true;
            wake();
        }
    }

    /** Stops delivery permanently, and waits for the deliveries in progress. */
    void shutDown() {
        try (Mutex.Hold hold = mutex.hold()) {
            beginShutdown();
            awaitIdle();
            UnitOfWork undelivered = new UnitOfWork();
            assigned.forEach(undelivered::addDelivery);
            assigned.clear();
            undelivered.rollBack(connection.link);
        }
    }

    /**
     * Delivers the messages that a connection consumer has assigned to this session. The session's
     * listener is called on the current thread.
     */
    void runAssigned(MessageListener listener) {
        for (ActiveDelivery active = nextAssigned(listener);
                active != null;
                active = nextAssigned(listener)) {
            deliver(active);
        }
    }

    private @Nullable ActiveDelivery nextAssigned(MessageListener listener) {
        try (Mutex.Hold hold = mutex.hold()) {
            while (!hasEnded() && !assigned.isEmpty()) {
                if (connection.isDelivering()) {
                    return begin(assigned.remove(), null, listener);
                }
                changed.awaitUninterruptibly();
            }
            return null;
        }
    }

    private void runListeners() {
        for (ActiveDelivery active = nextForListener();
                active != null;
                active = nextForListener()) {
            deliver(active);
            // Clear the interrupt flag, so that one listener call cannot fail all later ones.
            Thread.interrupted();
        }
    }

    private @Nullable ActiveDelivery nextForListener() {
        try (Mutex.Hold hold = mutex.hold()) {
            while (!hasEnded() && hasListeners()) {
                for (int i = 0; i < consumers.size() && connection.isDelivering(); i++) {
                    WaystationConsumer consumer = consumers.remove();
                    consumers.add(consumer);
                    if (consumer.listener() != null && consumer.buffer.fill()) {
                        return begin(consumer.buffer.take(), consumer, consumer.listener());
                    }
                }
                changed.awaitUninterruptibly();
            }
            hasListenerThread = false;
            return null;
        }
    }

    private void deliver(ActiveDelivery active) {
        try {
            Message message =
                    connection.reader.readDelivered(
                            active.delivery,
                            active.consumer == null ? null : active.consumer.address,
                            session.acknowledgement(active.delivery));
            if (message == null) {
                return;
            }
            session.work.addDelivery(active.delivery);
            if (call(requireNonNull(active.listener), message)) {
                session.work.acknowledgeAutomatically(active.isLastBuffered);
            } else if (session.work.isAutomatic()) {
                session.work.rollBack();
            }
        } catch (JMSException | RuntimeException | Error e) {
            if (!connection.link.hasEnded()) {
                connection.report(
                        linked(new JMSException("Failed to deliver to a listener: " + e), e));
            }
        } finally {
            active.close();
        }
    }

    private static boolean call(MessageListener listener, Message message) {
        try {
            listener.onMessage(message);
            return true;
        } catch (Throwable e) {
            LOG.warn("A MessageListener failed on {}", message, e);
            return false;
        }
    }
}
