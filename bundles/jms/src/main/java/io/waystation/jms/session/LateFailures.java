package io.waystation.jms.session;

import static io.waystation.jms.error.JmsExceptions.linked;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

import javax.jms.JMSException;

/**
 * Reports the failures of requests for which the application has not waited. Those that occur while
 * a report is queued are counted in it, so a slow listener cannot make them pile up. Thread-safe.
 */
final class LateFailures {
    private final Executor thread;
    private final Consumer<JMSException> listener;

    // Guarded by this.
    private boolean isQueued;
    private long further;

    LateFailures(Executor thread, Consumer<JMSException> listener) {
        this.thread = thread;
        this.listener = listener;
    }

    /**
     * Reports a failure. It does not block.
     *
     * @param request names what has failed, such as "The send of ID:1"
     */
    synchronized void add(String request, JMSException cause) {
        if (isQueued) {
            further++;
            return;
        }
        isQueued = true;
        further = 0;
        thread.execute(() -> listener.accept(take(request, cause)));
    }

    private synchronized JMSException take(String request, JMSException cause) {
        isQueued = false;
        String others = further == 0 ? "" : " (and " + further + " later requests)";
        return linked(
                new JMSException(
                        request + others + " failed: " + cause.getMessage(), cause.getErrorCode()),
                cause);
    }
}
