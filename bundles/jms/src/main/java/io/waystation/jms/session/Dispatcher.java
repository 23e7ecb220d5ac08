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
 * Decides when a session's messages reach the application, calls its listeners one at a time, and
 * lets {@code stop} and {@code close} wait for deliveries in progress. Thread-safe.
 */
final class Dispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

    private final WaystationConnection connection;
    private final WaystationSession session;
    private final Mutex mutex;
    private final Condition changed;

    /** Open consumers, rotated so that their listeners take turns. */
    private final Deque<WaystationConsumer> consumers = new ArrayDeque<>();

    /** The deliveries in progress. A listener may itself receive from another consumer. */
    private final List<Turn> turns = new ArrayList<>();

    /** Deliveries that a connection consumer has assigned to this session. */
    private final Deque<JmsFields> assigned = new ArrayDeque<>();

    private boolean hasListenerThread;
    private boolean isShutDown;

    Dispatcher(WaystationConnection connection, WaystationSession session) {
        this.connection = connection;
        this.session = session;
        mutex = connection.link.mutex();
        changed = mutex.newCondition();
    }

    /** One delivery, from leaving its buffer until it is closed. */
    final class Turn implements AutoCloseable {
        final JmsFields delivery;
        final boolean isLastBuffered;
        private final @Nullable WaystationConsumer consumer;
        private final @Nullable MessageListener listener;
        private final Thread thread = Thread.currentThread();

        private Turn(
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
                turns.remove(this);
                wake();
            }
        }
    }

    // The caller of the following methods holds the mutex.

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

    @SuppressWarnings("WaitNotInLoop") // The callers loop.
    void awaitChange(long timeoutNs) throws JMSException {
        try {
            changed.awaitNanos(timeoutNs);
        } catch (InterruptedException e) {
            throw JmsExceptions.interrupted(e);
        }
    }

    Turn begin(
            JmsFields delivery,
            @Nullable WaystationConsumer consumer,
            @Nullable MessageListener listener) {
        Turn turn = new Turn(delivery, consumer, listener);
        turns.add(turn);
        return turn;
    }

    /** Waits for the deliveries that other threads have in progress now. */
    void awaitIdle() {
        awaitTurns(turn -> true);
    }

    void awaitIdle(WaystationConsumer consumer) {
        awaitTurns(turn -> turn.consumer == consumer);
    }

    private void awaitTurns(Predicate<Turn> filter) {
        List<Turn> awaited = new ArrayList<>(turns);
        awaited.removeIf(turn -> turn.thread == Thread.currentThread() || !filter.test(turn));
        while (!Collections.disjoint(turns, awaited)) {
            changed.awaitUninterruptibly();
        }
    }

    void checkNotInListener(String action) throws IllegalStateException {
        if (turns.stream().anyMatch(turn -> turn.thread == Thread.currentThread())) {
            throw new IllegalStateException("A MessageListener must not " + action);
        }
    }

    void assign(JmsFields delivery) {
        assigned.add(delivery);
    }

    /** Forgets deliveries that the broker has taken back. */
    void discardAssigned() {
        assigned.clear();
    }

    void listenersChanged() {
        if (!hasListenerThread && hasListeners()) {
            Thread thread = new Thread(this::runListeners, "waystation-jms-session");
            // Applications rely on a listener to keep the JVM running after main returns.
            thread.setDaemon(false);
            thread.start();
            hasListenerThread = true;
        }
        wake();
    }

    private boolean hasListeners() {
        return consumers.stream().anyMatch(consumer -> consumer.listener() != null);
    }

    private boolean hasEnded() {
        return isShutDown || connection.link.hasEnded();
    }

    // The following methods take the mutex themselves.

    /** Ends delivery permanently; blocked receives return null. */
    void beginShutdown() {
        try (Mutex.Hold hold = mutex.hold()) {
            isShutDown = true;
            wake();
        }
    }

    /** Ends delivery and waits for the deliveries in progress. */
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

    /** Passes the assigned deliveries to the session's own listener, on the calling thread. */
    void runAssigned(MessageListener listener) {
        for (Turn turn = nextAssigned(listener); turn != null; turn = nextAssigned(listener)) {
            deliver(turn);
        }
    }

    private @Nullable Turn nextAssigned(MessageListener listener) {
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
        for (Turn turn = nextForListener(); turn != null; turn = nextForListener()) {
            deliver(turn);
            // An interrupt that one call left behind must not fail all later ones.
            Thread.interrupted();
        }
    }

    private @Nullable Turn nextForListener() {
        try (Mutex.Hold hold = mutex.hold()) {
            while (!hasEnded() && hasListeners()) {
                for (int i = 0; i < consumers.size() && connection.isDelivering(); i++) {
                    WaystationConsumer consumer = consumers.remove();
                    consumers.add(consumer);
                    if (consumer.listener() != null && consumer.buffer.fill()) {
                        return begin(consumer.buffer.take(), consumer, consumer.listener());
                    }
                }
                session.work.flushLazyAcknowledgements();
                changed.awaitUninterruptibly();
            }
            session.work.flushLazyAcknowledgements();
            hasListenerThread = false;
            return null;
        }
    }

    private void deliver(Turn turn) {
        try {
            Message message = connection.reader.readDelivered(turn.delivery, session::acknowledge);
            if (message == null) {
                return;
            }
            session.work.addDelivery(turn.delivery);
            if (call(requireNonNull(turn.listener), message)) {
                session.work.acknowledgeAutomatically(turn.isLastBuffered);
            } else if (session.work.isAutomatic()) {
                session.work.rollBack();
            }
        } catch (JMSException | RuntimeException | Error e) {
            if (!connection.link.hasEnded()) {
                connection.report(
                        linked(new JMSException("Failed to deliver to a listener: " + e), e));
            }
        } finally {
            turn.close();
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
