package io.waystation.jms.session;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.link.Mutex;
import io.waystation.wire.jms.JmsProtocol;

import java.util.concurrent.locks.Condition;
import java.util.function.Consumer;

import javax.jms.CompletionListener;
import javax.jms.IllegalStateException;
import javax.jms.JMSException;
import javax.jms.Message;

/**
 * Tracks a session's pending asynchronous sends, and calls their completion listeners in send order
 * (JMS 2.0, section 7.3). Thread-safe.
 */
final class AsyncSends {

    private final CallbackThread callbacks = new CallbackThread("waystation-jms-completion");
    private final Mutex mutex;
    private final Condition completed;
    private int pending;
    private long pendingBytes;

    AsyncSends(Mutex mutex) {
        this.mutex = mutex;
        completed = mutex.newCondition();
    }

    /**
     * Registers an asynchronous send, and schedules its completion listener to run once the send
     * completes. Then blocks while the number or total size of incomplete sends is at its limit.
     */
    void add(
            JmsExceptions.Action confirmation,
            int bytes,
            Message message,
            CompletionListener listener) {
        add(
                confirmation,
                bytes,
                () -> listener.onCompletion(message),
                e -> listener.onException(message, e));
    }

    /** Registers a send without a {@code CompletionListener}, which the JMS 1.1 API lacks. */
    void add(
            JmsExceptions.Action confirmation,
            int bytes,
            Runnable onSuccess,
            Consumer<JMSException> onFailure) {
        try (Mutex.Hold hold = mutex.hold()) {
            callbacks.execute(() -> complete(confirmation, bytes, onSuccess, onFailure));
            pending++;
            pendingBytes += bytes;
            while ((pending >= JmsProtocol.UNCONFIRMED_SENDS_MAX
                            || pendingBytes >= JmsProtocol.UNCONFIRMED_BYTES_MAX)
                    && !callbacks.isCurrent()) {
                completed.awaitUninterruptibly();
            }
        }
    }

    private void complete(
            JmsExceptions.Action confirmation,
            int bytes,
            Runnable onSuccess,
            Consumer<JMSException> onFailure) {
        try {
            confirmation.run();
            onSuccess.run();
        } catch (JMSException e) {
            onFailure.accept(e);
        } finally {
            try (Mutex.Hold hold = mutex.hold()) {
                pending--;
                pendingBytes -= bytes;
                completed.signalAll();
            }
        }
    }

    /**
     * Waits until all completion listeners have returned. Throws if it is called from a completion
     * listener.
     *
     * @param action describes the caller's operation, for the error message
     */
    void awaitBefore(String action) throws IllegalStateException {
        checkNotInListener(action);
        try (Mutex.Hold hold = mutex.hold()) {
            while (pending > 0) {
                completed.awaitUninterruptibly();
            }
        }
    }

    boolean isInListener() {
        return callbacks.isCurrent();
    }

    void checkNotInListener(String action) throws IllegalStateException {
        if (isInListener()) {
            throw new IllegalStateException("A CompletionListener must not " + action);
        }
    }
}
