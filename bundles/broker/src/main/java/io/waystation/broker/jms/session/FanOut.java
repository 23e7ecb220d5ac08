package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsProtocol;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives the subscriptions their copies of committed sends, and discards the sends that were rolled
 * back. Confined to the group's executor.
 *
 * <p>Too many copies for one log entry go through a <em>backlog</em>. The transaction's entry
 * stores one row for each send, which makes the outcome durable and atomic, and this or a later
 * master works the rows off. Later sends to the same subscriptions join the backlog, which keeps
 * the order.
 */
final class FanOut {
    /** The number of copies that one log entry can hold. */
    private static final int DIRECT_COPIES_MAX = JmsProtocol.TRANSACTION_SIZE_MAX;

    private static final int SLICE_COPIES = 4_096;

    private final QueueStore store;
    private final SlowSubscribers slow;
    private final DuplicateKeys keys;
    private final Deque<Deferred> backlog = new ArrayDeque<>();
    private long copies;

    /** The copies that have joined the backlog since the transaction that began it. */
    private long laterCopies;

    /** A {@link Table#FAN_OUT} row. */
    record Deferred(long sequence, RoutedMessage send, boolean isCommitted) {
        static Deferred read(Row row) {
            return new Deferred(row.keyPart(0), RoutedMessage.read(row), row.keyPart(2) != 0);
        }

        byte[] key() {
            return Table.FAN_OUT.key(sequence, send.serial(), isCommitted ? 1 : 0);
        }
    }

    /** Loads the backlog. */
    FanOut(QueueStore store, SlowSubscribers slow, DuplicateKeys keys) {
        this.keys = keys;
        this.store = store;
        this.slow = slow;
        store.rows()
                .forEach(
                        Table.FAN_OUT.key(),
                        row -> {
                            Deferred deferred = Deferred.read(row);
                            reserve(deferred.send);
                            register(deferred);
                        });
    }

    /** Returns the number of copies in the backlog. */
    long copies() {
        return copies;
    }

    /**
     * Holds back a send that would join the backlog, so that producers cannot outrun it.
     *
     * @param requested the copies of the request, up to and including this send
     * @param mayWait whether the client repeats a blocked request
     */
    void admit(List<Subscription> targets, long requested, boolean mayWait) {
        if (backlog.isEmpty()
                || (requested <= DIRECT_COPIES_MAX
                        && targets.stream().noneMatch(Subscription::awaitsCopies))) {
            return;
        }
        if (mayWait && laterCopies + requested > DIRECT_COPIES_MAX) {
            throw JmsError.BLOCKED.exception("A large transaction is still being distributed");
        }
        Limit.STAGED.check(backlog.size() + 1L);
        Limit.STAGED_COPIES.check(copies + requested);
    }

    /** Reserves room for an uncommitted message in each subscription that it was routed to. */
    void reserve(RoutedMessage send) {
        forEachTarget(send, target -> target.reserve(1, send.message().bytes()));
        if (send.passesThrough() != null) {
            send.passesThrough().beginPassingThrough();
        }
    }

    /** Commits sends outside a transaction, except for the repeats. Never fails. */
    void commit(List<RoutedMessage> sends) {
        complete(sends, keys::commit);
    }

    /** Like {@link #commit(List)}, for a transaction whose deliveries have not ended yet. */
    void commit(List<RoutedMessage> sends, List<Delivery> consumed) {
        complete(sends, keys.commitWith(consumed));
    }

    void rollBack(List<RoutedMessage> sends) {
        complete(sends, keys::rollBack);
    }

    private void complete(List<RoutedMessage> sends, Predicate<RoutedMessage> outcome) {
        long total = 0;
        for (RoutedMessage send : sends) {
            total += send.weight();
        }
        long earlier = copies;
        for (RoutedMessage send : sends) {
            boolean isDelivered = outcome.test(send);
            if (send.passesThrough() != null) {
                send.passesThrough().endPassingThrough(isDelivered);
            }
            if ((total > DIRECT_COPIES_MAX && send.weight() > 1) || wouldOvertake(send)) {
                Deferred deferred = new Deferred(store.rows().nextId(), send, isDelivered);
                store.rows().insert(deferred.key(), send.toRow());
                register(deferred);
            } else {
                distribute(send, isDelivered);
            }
        }
        laterCopies = earlier == 0 ? 0 : laterCopies + copies - earlier;
    }

    /** Works off a bounded part of the backlog, and returns whether more remains. */
    boolean resume() {
        long remaining = copies - SLICE_COPIES;
        while (!backlog.isEmpty() && copies > remaining) {
            Deferred next = backlog.removeFirst();
            copies -= next.send.weight();
            store.rows().delete(next.key());
            distribute(next.send, next.isCommitted);
            forEachTarget(
                    next.send,
                    target -> {
                        target.awaitCopies(-1);
                        store.queues().markReady(target);
                    });
        }
        return !backlog.isEmpty();
    }

    private boolean wouldOvertake(RoutedMessage send) {
        return !backlog.isEmpty()
                && Arrays.stream(send.subscriptions())
                        .mapToObj(store.catalog()::subscription)
                        .anyMatch(target -> target != null && target.awaitsCopies());
    }

    private void register(Deferred deferred) {
        backlog.add(deferred);
        copies += deferred.send.weight();
        forEachTarget(deferred.send, target -> target.awaitCopies(1));
    }

    private void distribute(RoutedMessage send, boolean isCommitted) {
        for (long id : send.subscriptions()) {
            Subscription target = store.catalog().subscription(id);
            if (target != null) {
                target.reserve(-1, -send.message().bytes());
            }
            if (target != null && isCommitted) {
                store.queues().enqueue(target, send.message(), send.dueMs());
                slow.arrived(target);
            } else {
                store.payloads().release(send.message().payload());
            }
        }
    }

    private void forEachTarget(RoutedMessage send, Consumer<Subscription> action) {
        for (long id : send.subscriptions()) {
            Subscription target = store.catalog().subscription(id);
            if (target != null) {
                action.accept(target);
            }
        }
    }
}
