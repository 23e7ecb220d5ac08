package io.waystation.jms.session;

import static io.waystation.jms.error.JmsExceptions.linked;

import io.waystation.jms.error.BrokerErrors;
import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.link.Mutex;
import io.waystation.jms.link.Request;
import io.waystation.jms.link.Waiting;
import io.waystation.jms.session.LazyAcknowledgements.Pace;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

import javax.jms.IllegalStateException;
import javax.jms.JMSException;
import javax.jms.Session;
import javax.jms.TransactionRolledBackException;

/**
 * Implements a session's acknowledgement mode and transactions, for both sent and received
 * messages. Thread-safe.
 */
final class SessionWork {

    final SendCredit credit = new SendCredit();
    private final WaystationConnection connection;
    private final BrokerLink link;
    private final Dispatcher dispatcher;
    private final OrderedSends sends;
    private final BlockedRequests blocked;
    private final LazyAcknowledgements lazy;
    private final Waiting waiting;
    private final AtomicInteger unawaitedSends;
    private final ReceivingThreads receivers = new ReceivingThreads();
    private UnitOfWork current = new UnitOfWork();

    /**
     * The session mode. An XA session is transacted while it is in an XA branch, and uses {@code
     * AUTO_ACKNOWLEDGE} otherwise.
     */
    private volatile int mode;

    private volatile boolean isAborted;

    SessionWork(WaystationConnection connection, Dispatcher dispatcher, int mode) {
        this.connection = connection;
        link = connection.link;
        this.dispatcher = dispatcher;
        this.mode = mode;
        sends = new OrderedSends(link, credit, dispatcher::isShutDown);
        blocked = new BlockedRequests(link.mutex());
        waiting = connection.url.acknowledgements();
        unawaitedSends = connection.unawaitedSends;
        lazy =
                mode == Session.DUPS_OK_ACKNOWLEDGE
                        ? new LazyAcknowledgements(link, Pace.DUPS_OK, e -> {})
                        : new LazyAcknowledgements(
                                link,
                                waiting == Waiting.NEVER ? Pace.PROMPT : Pace.SECURED,
                                this::report);
    }

    /** That the broker has taken a message back concerns no application that leaves it to us. */
    private void report(JMSException failure) {
        boolean isRedelivered =
                failure instanceof IllegalStateException || BrokerErrors.isOutcomeUnknown(failure);
        if (waiting == Waiting.NEVER || !isAutomatic() || !isRedelivered) {
            connection.lateFailures.add("An acknowledgement", failure);
        }
    }

    boolean isTransacted() {
        return mode == Session.SESSION_TRANSACTED;
    }

    boolean isAutomatic() {
        return mode == Session.AUTO_ACKNOWLEDGE || mode == Session.DUPS_OK_ACKNOWLEDGE;
    }

    /**
     * Sends the copies of a message or adds them to the transaction, either all or none.
     *
     * @param mayBuffer whether the client may hold the message back until the commit
     * @param isSynchronous whether the application waits for the outcome
     * @param claim the send's request for credit, if it has one
     * @return an action that waits until the message is accepted; in a transaction, run it only
     *     once
     */
    JmsExceptions.Action send(
            List<byte[]> envelopes,
            boolean mayBuffer,
            boolean isSynchronous,
            SendCredit.@Nullable Claim claim)
            throws JMSException {
        try (Mutex.Hold hold = link.mutex().hold()) {
            link.checkUsable();
            checkNotAborted();
            connection.flushSecuredAcknowledgements();
            if (!isTransacted()) {
                return sends.start(envelopes, isSynchronous, claim);
            }
            if (mayBuffer && current.buffer(envelopes)) {
                return () -> {};
            }
            UnitOfWork unit = current;
            Request first = unit.stage(link, envelopes, 0);
            return () ->
                    blocked.await(
                            first,
                            waitedMs -> unit.stage(link, envelopes, waitedMs),
                            () -> current != unit || dispatcher.isShutDown());
        }
    }

    /** Adds a message to the current unit of work, just before it is passed to the application. */
    void addDelivery(JmsFields delivery) {
        receivers.add(delivery);
        try (Mutex.Hold hold = link.mutex().hold()) {
            current.addDelivery(delivery);
        }
    }

    /**
     * Records a message that the application receives synchronously, and acknowledges it if the
     * session mode is automatic. Returns false if the message has been returned to the broker for
     * redelivery.
     */
    boolean addReceived(JmsFields delivery, boolean isLastBuffered) throws JMSException {
        // Use a separate unit of work, because the current one may hold a message that a listener
        // is still processing.
        UnitOfWork received = new UnitOfWork();
        receivers.add(delivery);
        received.addDelivery(delivery);
        try (Mutex.Hold hold = link.mutex().hold()) {
            if (isAborted) {
                received.rollBack(link);
                return false;
            }
            if (!isAutomatic()) {
                current.addDeliveriesOf(received);
                return true;
            }
        }
        return settle(received, isLastBuffered);
    }

    /**
     * Acknowledges the delivered message after a message listener has returned, if the session mode
     * acknowledges automatically.
     */
    void acknowledgeAutomatically(boolean isLastBuffered) throws JMSException {
        if (isAborted) {
            rollBack();
        } else if (isAutomatic()) {
            settle(takeCurrent(), isLastBuffered);
        }
    }

    private boolean settle(UnitOfWork unit, boolean isLastBuffered) throws JMSException {
        if (mode == Session.DUPS_OK_ACKNOWLEDGE || needNotWait(unit)) {
            try (Mutex.Hold hold = link.mutex().hold()) {
                lazy.add(unit, isLastBuffered);
            }
            return true;
        }
        try {
            acknowledgeAndWait(unit);
            return true;
        } catch (IllegalStateException takenBack) {
            return false;
        } catch (JMSException e) {
            if (BrokerErrors.isOutcomeUnknown(e)) {
                // Treat the message as acknowledged, because the broker may already have deleted
                // it. If it has not, it delivers the message again, marked as redelivered.
                return true;
            }
            throw e;
        }
    }

    private boolean needNotWait(UnitOfWork unit) {
        // The second socket could overtake the sends that forward these messages.
        return waiting == Waiting.NEVER
                || (waiting == Waiting.IF_NEEDED
                        && unawaitedSends.get() == 0
                        && link.acknowledgeEarly(unit.deliveryIds()));
    }

    private void acknowledgeAndWait(UnitOfWork unit) throws JMSException {
        List<Request> requests;
        try (Mutex.Hold hold = link.mutex().hold()) {
            lazy.flush();
            requests = unit.acknowledge(link);
        }
        awaitAll(requests);
    }

    /** Sends the acknowledgements that are held for a batch. The caller holds the mutex. */
    void flushLazyAcknowledgements() {
        lazy.flush();
    }

    /** Sends those of them that the second socket has secured. The caller holds the mutex. */
    void flushSecuredAcknowledgements() {
        lazy.flushIfSecured();
    }

    void acknowledge(UnitOfWork unit) throws JMSException {
        // Until now, this thread may have forwarded the messages on credit.
        boolean mayHaveCredit = receivers.addCurrent() && waiting == Waiting.IF_NEEDED;
        if (mayHaveCredit || !needNotWait(unit)) {
            acknowledgeAndWait(unit);
            return;
        }
        try (Mutex.Hold hold = link.mutex().hold()) {
            link.checkUsable();
            lazy.add(unit, true);
        }
    }

    /** Ends the session's effect on the threads that have received in it. */
    void close() {
        receivers.close();
    }

    /** Commits a unit of work obtained from {@link #takeCurrent}. */
    void commit(UnitOfWork unit) throws JMSException {
        link.checkUsable();
        if (unit.isEmpty()) {
            return;
        }
        try {
            callBlocking(JmsOperation.COMMIT, unit.toFields(), dispatcher::isShutDown);
        } catch (JMSException e) {
            beginRollback(unit);
            if (e instanceof TransactionRolledBackException || BrokerErrors.isOutcomeUnknown(e)) {
                throw e;
            }
            throw linked(
                    new TransactionRolledBackException(
                            "The transaction was rolled back: " + e.getMessage(), e.getErrorCode()),
                    e);
        }
    }

    /**
     * Sends a request that carries a transaction's buffered messages, and waits while their
     * destination is full and its policy allows.
     */
    void callBlocking(JmsOperation operation, JmsFields fields, BooleanSupplier isAbandoned)
            throws JMSException {
        LongFunction<Request> attempt =
                waitedMs -> link.submit(operation, fields.with(JmsField.BLOCKED_MS, waitedMs));
        try (Mutex.Hold hold = link.mutex().hold()) {
            connection.flushSecuredAcknowledgements();
        }
        blocked.await(attempt.apply(0), attempt, isAbandoned);
    }

    /** Discards uncommitted messages and requests redelivery of unacknowledged ones. */
    void rollBack() throws JMSException {
        awaitAll(beginRollback(takeCurrent()));
    }

    List<Request> beginRollback(UnitOfWork unit) {
        try (Mutex.Hold hold = link.mutex().hold()) {
            flushLazyAcknowledgements();
            // Roll back before recalling the prefetched messages, so that other consumers also
            // receive the oldest messages first.
            List<Request> requests = unit.rollBack(link);
            if (unit.deliveryCount() > 0) {
                recallPrefetched();
            }
            return requests;
        }
    }

    /**
     * Returns all prefetched messages to the broker, so that rolled-back messages are redelivered
     * before them. The caller must hold the mutex across the rollback and this call.
     */
    void recallPrefetched() {
        dispatcher.consumers().forEach(consumer -> consumer.buffer.giveBack(JmsOperation.RECALL));
    }

    UnitOfWork takeCurrent() {
        try (Mutex.Hold hold = link.mutex().hold()) {
            UnitOfWork unit = current;
            current = new UnitOfWork();
            return unit;
        }
    }

    /** Removes one delivery from the current unit of work. The caller holds the mutex. */
    UnitOfWork takeDelivery(long id) {
        return current.split(id);
    }

    void enterBranch() {
        mode = Session.SESSION_TRANSACTED;
        isAborted = false;
    }

    /**
     * Ends the association with an XA branch and returns its work.
     *
     * @param aborted true if the transaction manager aborted the branch from another thread, for
     *     example on a timeout. The application may continue to use the session, so further work is
     *     refused instead of being committed automatically
     */
    UnitOfWork leaveBranch(boolean aborted) {
        try (Mutex.Hold hold = link.mutex().hold()) {
            isAborted = aborted;
            mode = Session.AUTO_ACKNOWLEDGE;
            return takeCurrent();
        }
    }

    void checkNotAborted() throws TransactionRolledBackException {
        if (isAborted) {
            throw new TransactionRolledBackException(
                    "The transaction manager has rolled the transaction back; begin a new one");
        }
    }

    private static void awaitAll(List<Request> requests) throws JMSException {
        for (Request request : requests) {
            request.await();
        }
    }
}
