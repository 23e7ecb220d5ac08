package io.waystation.jms.link;

import static java.util.Objects.requireNonNull;

import io.waystation.jms.error.BrokerErrors;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.QueuedRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

import javax.jms.JMSException;

/** A request to the broker and its eventual response. Any thread may wait for it. */
public final class Request extends QueuedRequest {

    private volatile @Nullable JmsError error;

    /**
     * The actions to run on completion. They are not chained to the future, because a thread that
     * waits on the future could then run them without holding the mutex.
     */
    private final List<Runnable> actions = new ArrayList<>();

    Request(JmsOperation operation, byte[] body, long sequence) {
        super(operation, body, sequence);
    }

    @Override
    protected void complete(JmsFields fields) {
        super.complete(fields);
        runActions();
    }

    @Override
    protected void fail(WireException cause) {
        error = JmsError.of(cause.responseCode());
        super.fail(cause);
        runActions();
    }

    @Override
    protected void drop() {
        complete(new JmsFields());
    }

    private void runActions() {
        while (!actions.isEmpty()) {
            actions.remove(0).run();
        }
    }

    /** Returns the error with which this request has failed, or null if it has not. */
    public @Nullable JmsError error() {
        return error;
    }

    public boolean isDone() {
        return response().isDone();
    }

    /** Returns the response, or no fields unless this request has succeeded. */
    public JmsFields result() {
        return isDone() && !hasFailed() ? response().join() : new JmsFields();
    }

    public boolean hasFailed() {
        return response().isCompletedExceptionally();
    }

    /**
     * Registers an action that runs when this request succeeds or fails. The caller must hold the
     * connection's mutex, and the action also runs with it held. The action may run on an I/O
     * thread, so it must neither block nor submit requests.
     */
    public void whenDone(Runnable action) {
        if (isDone()) {
            action.run();
        } else {
            actions.add(action);
        }
    }

    /**
     * Waits for the response, through any failover. An interrupt does not end the wait, because the
     * caller could then not tell whether the request took effect.
     */
    public JmsFields await() throws JMSException {
        try {
            return response().join();
        } catch (CompletionException e) {
            throw BrokerErrors.toException((WireException) requireNonNull(e.getCause()));
        }
    }

    /**
     * Waits for a request that frees resources. A connection failure is ignored, because it frees
     * the resources anyway.
     */
    public void awaitCleanup() throws JMSException {
        try {
            await();
        } catch (JMSException e) {
            if (BrokerErrors.errorOf(e) != JmsError.CONNECTION_UNKNOWN) {
                throw e;
            }
        }
    }
}
