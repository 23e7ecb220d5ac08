package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.session.Work.Size;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Executes sends and local transactions. A commit is a single log entry. */
final class Transactions {
    private static final long[] NO_IDS = {};

    private final Rows rows;
    private final Publisher publisher;
    private final FanOut fanOut;
    private final Deliveries deliveries;
    private long stagedSends;
    private long stagedWeight;

    Transactions(QueueStore store, Publisher publisher, FanOut fanOut, Deliveries deliveries) {
        this.rows = store.rows();
        this.fanOut = fanOut;
        this.publisher = publisher;
        this.deliveries = deliveries;
    }

    void loadStaged(Work work, Row row) {
        RoutedMessage routed = RoutedMessage.read(row);
        fanOut.reserve(routed);
        register(work, routed);
    }

    void reportLimits(ReplicaAlarms alarms) {
        Limit.STAGED.report(stagedSends, alarms);
        Limit.STAGED_COPIES.report(stagedWeight + fanOut.copies(), alarms);
    }

    void send(ClientConnection connection, Caller caller, JmsFields request) {
        Long number = request.find(JmsField.TRANSACTION);
        if (number == null) {
            fanOut.commit(route(connection, caller, request, Size.EMPTY, false));
            return;
        }
        Work work = connection.transactions.get(number);
        for (RoutedMessage routed : route(connection, caller, request, Size.of(work), true)) {
            if (work == null) {
                work = new Work(rows.nextId());
                connection.transactions.put(number, work);
                rows.insert(
                        Table.TRANSACTION.key(work.id),
                        new RowWriter().number(connection.number).number(number));
            }
            stage(work, routed);
        }
    }

    void commit(ClientConnection connection, Caller caller, JmsFields request) {
        List<RoutedMessage> sends = collectSends(connection, caller, request, null);
        List<Delivery> consumed = deliveries.detach(connection, deliveryIds(request));
        fanOut.commit(sends, consumed);
        consumed.forEach(delivery -> deliveries.end(delivery, Deliveries.Outcome.ACKNOWLEDGED));
    }

    /** Moves the sends and acknowledgements listed in a request to an XA branch. */
    void transfer(ClientConnection connection, Caller caller, JmsFields request, Work branch) {
        collectSends(connection, caller, request, branch).forEach(routed -> stage(branch, routed));
        branch.refusals.add(connection.refusals);
        for (Delivery delivery : deliveries.detach(connection, deliveryIds(request))) {
            deliveries.moveTo(delivery, branch);
        }
    }

    void rollback(ClientConnection connection, JmsFields request) {
        discard(connection, request.find(JmsField.TRANSACTION));
        deliveries.rollBack(connection, deliveryIds(request));
    }

    /** Discards the uncommitted sends of a local transaction, if it has any. */
    void discard(ClientConnection connection, @Nullable Long number) {
        fanOut.rollBack(takeStaged(connection, number));
    }

    /** Commits or rolls back the work of an XA branch, leaving it empty. Never fails. */
    void complete(Work work, boolean isCommitted) {
        if (isCommitted) {
            fanOut.commit(unstage(work), work.acknowledgements);
            work.acknowledgements.forEach(
                    delivery -> deliveries.end(delivery, Deliveries.Outcome.ACKNOWLEDGED));
        } else {
            fanOut.rollBack(unstage(work));
            deliveries.rollBack(work);
        }
        work.acknowledgements.clear();
    }

    /**
     * Validates a transaction, then removes and returns its sends. Rolls the transaction back if it
     * cannot commit.
     */
    private List<RoutedMessage> collectSends(
            ClientConnection connection, Caller caller, JmsFields request, @Nullable Work branch) {
        try {
            Size size = verifiedSize(connection, request).plus(Size.of(branch));
            List<RoutedMessage> inline = route(connection, caller, request, size, branch != null);
            List<RoutedMessage> sends = takeStaged(connection, request.find(JmsField.TRANSACTION));
            sends.addAll(inline);
            return sends;
        } catch (WireException e) {
            if (e.responseCode() == JmsError.BLOCKED.code()) {
                throw e;
            }
            rollback(connection, request);
            throw JmsError.ROLLED_BACK.exception(
                    "The transaction was rolled back. " + e.getMessage());
        }
    }

    /**
     * Checks that the broker holds all sends and deliveries that the request lists, and returns the
     * size of the transaction.
     */
    private static Size verifiedSize(ClientConnection connection, JmsFields request) {
        Work staged = connection.transactions.get(request.find(JmsField.TRANSACTION));
        if (request.get(JmsField.COUNT, 0) != (staged == null ? 0 : staged.sends.size())) {
            throw JmsError.ILLEGAL_STATE.exception(
                    "Some of its sends were refused or lost with the connection");
        }
        long[] ids = deliveryIds(request);
        for (long id : ids) {
            if (!connection.deliveries.containsKey(id)) {
                throw JmsError.ILLEGAL_STATE.exception(
                        "The connection no longer holds all messages that it received");
            }
        }
        return Size.of(staged).plus(ids.length);
    }

    /**
     * Routes a request's messages within the limits on transactions.
     *
     * @param size the size of the transaction without these messages
     * @param isStaged whether they stay uncommitted after the request
     */
    private List<RoutedMessage> route(
            ClientConnection connection,
            Caller caller,
            JmsFields request,
            Size size,
            boolean isStaged) {
        int sends = request.get(JmsField.MESSAGES, List.of()).size();
        Limit.TRANSACTION_SIZE.check(size.messages() + sends);
        Limit.TRANSACTION_COPIES.check(size.weight());
        if (isStaged) {
            Limit.STAGED.check(stagedSends + sends);
        }
        return publisher.route(
                connection,
                caller,
                request,
                weight -> {
                    Limit.TRANSACTION_COPIES.check(size.weight() + weight);
                    if (isStaged) {
                        Limit.STAGED_COPIES.check(stagedWeight + fanOut.copies() + weight);
                    }
                });
    }

    private List<RoutedMessage> takeStaged(ClientConnection connection, @Nullable Long number) {
        Work work = connection.transactions.remove(number);
        if (work == null) {
            return new ArrayList<>();
        }
        rows.delete(Table.TRANSACTION.key(work.id));
        return unstage(work);
    }

    private void stage(Work work, RoutedMessage routed) {
        rows.insert(Table.STAGED.key(work.id, routed.serial()), routed.toRow());
        register(work, routed);
    }

    private void register(Work work, RoutedMessage routed) {
        work.sends.add(routed);
        work.sendWeight += routed.weight();
        stagedSends++;
        stagedWeight += routed.weight();
    }

    private List<RoutedMessage> unstage(Work work) {
        List<RoutedMessage> sends = new ArrayList<>(work.sends);
        sends.forEach(routed -> rows.delete(Table.STAGED.key(work.id, routed.serial())));
        work.sends.clear();
        stagedSends -= sends.size();
        stagedWeight -= work.sendWeight;
        work.sendWeight = 0;
        return sends;
    }

    private static long[] deliveryIds(JmsFields request) {
        return request.get(JmsField.DELIVERY_IDS, NO_IDS);
    }
}
