package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Backoff;
import io.waystation.broker.jms.queue.Cursor;
import io.waystation.broker.jms.queue.Cursors;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.WorkBudget;
import io.waystation.broker.jms.request.ClientLink;
import io.waystation.broker.jms.session.WaitingConsumers.Tier;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Assigns available messages round robin to consumers that have credit. Consumers with a lower
 * priority, and then those in other zones, receive only the messages that the others cannot accept.
 * A delivery is pushed only after it is committed, so a new master has a record of every message
 * that an application may have seen.
 */
public final class Dispatcher {
    private static final int CONNECTION_UNSENT_BYTES_MAX = 2 << 20;
    private static final int UNSENT_BYTES_MAX = 16 << 20;

    /** How far the body of a gateway's delivery may exceed the consumer's byte credit. */
    private static final int OVERSHOOT_BYTES_MAX = 4 << 10;

    /** The most consecutive messages that a consumer gets in one turn. */
    private static final int RANGE_MAX = 64;

    /** A range is at most this fraction of a consumer's share, so that the others get theirs. */
    private static final int RANGES_PER_SHARE = 4;

    /** What it costs in a {@link WorkBudget} to fill or copy a cursor's window. */
    private static final int LOAD_COST_BYTES = 128 << 10;

    private final QueueStore store;
    private final Deliveries deliveries;
    private final TemporaryDestinations temporaries;

    private final Map<Subscription, WaitingConsumers> waiting = new HashMap<>();
    private final Set<Subscription> throttled = new LinkedHashSet<>();

    /** The consumers that have left the {@link #waiting} ones while their socket is full. */
    private final Set<QueueConsumer> stalled = new LinkedHashSet<>();

    private final Map<ClientConnection, List<JmsFields>> pushes = new LinkedHashMap<>();
    private final List<QueueConsumer> satisfied = new ArrayList<>();
    private final Runnable wakeUp;
    private final AtomicBoolean hasSocketDrained = new AtomicBoolean();
    private long unsentBytes;

    Dispatcher(
            QueueStore store,
            Deliveries deliveries,
            TemporaryDestinations temporaries,
            Runnable wakeUp) {
        this.temporaries = temporaries;
        this.store = store;
        this.deliveries = deliveries;
        this.wakeUp = wakeUp;
    }

    void add(QueueConsumer consumer) {
        waiting.computeIfAbsent(consumer.subscription(), key -> new WaitingConsumers())
                .add(consumer);
        store.queues().markReady(consumer.subscription());
    }

    /** Forgets a consumer that is being closed, and starts releasing its message groups. */
    void close(QueueConsumer consumer) {
        deliveries.abandonGroups(consumer);
        remove(consumer);
        stalled.remove(consumer);
    }

    /** Takes a consumer off a bypass that no longer suits it, and returns whether it did. */
    private boolean leavesBypass(QueueConsumer consumer) {
        if (consumer.bypass == null
                || consumer.bypass.suits(message -> deliveries.mayTake(consumer, message))) {
            return false;
        }
        consumer.bypass = null;
        return true;
    }

    /** Puts a consumer on an existing bypass, and returns false if none suits it. */
    private boolean joinsBypass(QueueConsumer consumer) {
        Predicate<QueuedMessage> isEligible = message -> deliveries.mayTake(consumer, message);
        Predicate<QueuedMessage> isFree =
                isEligible.and(message -> deliveries.claimant(consumer.cursor, message) == null);
        consumer.bypass = store.cursors().findBypass(consumer.cursor, isEligible, isFree);
        return consumer.bypass != null;
    }

    private void remove(QueueConsumer consumer) {
        WaitingConsumers consumers = waiting.get(consumer.subscription());
        if (consumers != null) {
            consumers.remove(consumer);
            if (consumers.isEmpty()) {
                waiting.remove(consumer.subscription());
            }
        }
    }

    /** Resumes dispatch for the subscriptions that were throttled by slow consumers. */
    public void resumeThrottled() {
        stalled.forEach(this::add);
        stalled.clear();
        markThrottledReady();
    }

    private void markThrottledReady() {
        throttled.forEach(store.queues()::markReady);
        throttled.clear();
    }

    /** Dispatches a bounded batch of messages, and requests another run if work remains. */
    public void dispatch() {
        if (hasSocketDrained.getAndSet(false)) {
            resumeThrottled();
        }
        WorkBudget budget = new WorkBudget();
        // Consumers in other zones get a separate work budget, so that busy local consumers cannot
        // prevent them from scanning for messages that match their selectors.
        WorkBudget remoteBudget = new WorkBudget();
        while (store.queues().hasReady() && !budget.isSpent() && !remoteBudget.isSpent()) {
            Subscription subscription = store.queues().nextReady();
            WaitingConsumers consumers = waiting.get(subscription);
            for (Tier tier : consumers == null ? List.<Tier>of() : consumers.tiers()) {
                serve(subscription, tier, tier.isRemote() ? remoteBudget : budget);
            }
        }
        pushes.forEach(this::pushAfterCommit);
        pushes.clear();
        satisfied.forEach(this::completeFlow);
        satisfied.clear();
        if (store.queues().hasReady()) {
            wakeUp.run();
        }
    }

    private void completeFlow(QueueConsumer consumer) {
        WaitingConsumers consumers = waiting.get(consumer.subscription());
        if (consumers != null) {
            consumers.answered(consumer);
        }
        consumer.completeFlow();
    }

    private void serve(Subscription subscription, Tier tier, WorkBudget budget) {
        WaitingConsumers consumers = waiting.get(subscription);
        if (consumers == null) {
            return;
        }
        long firstRoundEnd = consumers.lastTurn();
        DispatchPass pass = new DispatchPass(subscription, consumers, tier, deliveries);
        for (QueueConsumer consumer = pass.next();
                consumer != null && !budget.isSpent();
                consumer = pass.next()) {
            if (consumer.turn <= firstRoundEnd) {
                leavesBypass(consumer);
            }
            if (canReceive(consumer) && step(consumer, pass, budget)) {
                consumers.moveToEnd(consumer);
                pass.add(consumer);
                continueRange(consumer, budget);
            }
        }
        for (QueueConsumer consumer : consumers.unanswered()) {
            if (consumer.isOnStandby() || !consumer.hasCredit()) {
                satisfied.add(consumer);
            } else if (pass.hasNothingFor(consumer)) {
                foundNothing(consumer);
            }
        }
        // Dispatch this subscription again, because the deliveries may have freed space in the
        // cursor's window. The messages that are loaded next may belong to a message group that is
        // bound to another consumer.
        if (consumers.lastTurn() > firstRoundEnd) {
            store.queues().markReady(subscription);
        }
    }

    /**
     * Gives a consumer the next messages too if there is a backlog, so that they are acknowledged
     * together. Messages that need a decision of their own end the range.
     */
    private void continueRange(QueueConsumer consumer, WorkBudget budget) {
        Subscription subscription = consumer.subscription();
        if (consumer.bypass != null || !consumer.cursor.selector().matchesAll()) {
            return;
        }
        long share =
                subscription.available() / ((long) RANGES_PER_SHARE * subscription.consumers());
        long nowMs = store.clock().wallMs();
        for (long left = Math.min(RANGE_MAX, share) - 1; left > 0 && !budget.isSpent(); left--) {
            QueuedMessage next = consumer.cursor.first(_ -> true);
            if (next == null
                    || next.failures() > 0
                    || next.group() != QueuedMessage.NO_GROUP
                    || next.isExpired(nowMs)
                    || !canReceive(consumer)) {
                return;
            }
            budget.spend(deliver(consumer, next));
        }
    }

    private boolean canReceive(QueueConsumer consumer) {
        ClientLink link = consumer.connection.link;
        if (!consumer.hasCredit() || link == null || !link.isOpen()) {
            remove(consumer);
            satisfied.add(consumer);
            return false;
        }
        if (!deliveries.hasRoomFor(consumer)) {
            satisfied.add(consumer);
        } else if (!link.isWritable()) {
            link.whenWritable(this::onSocketDrained);
            remove(consumer);
            stalled.add(consumer);
            return false;
        } else if (consumer.connection.unsentBytes < CONNECTION_UNSENT_BYTES_MAX
                && unsentBytes < UNSENT_BYTES_MAX) {
            return true;
        }
        throttled.add(consumer.subscription());
        return false;
    }

    /** Called on an I/O thread. */
    private void onSocketDrained() {
        hasSocketDrained.set(true);
        wakeUp.run();
    }

    /**
     * Performs one dispatch step for a consumer: delivers or expires one message, or scans for more
     * messages. Returns false if there is nothing to do for the consumer.
     */
    private boolean step(QueueConsumer consumer, DispatchPass pass, WorkBudget budget) {
        Cursor cursor = consumer.bypass == null ? consumer.cursor : consumer.bypass;
        QueuedMessage message = cursor.first(each -> deliveries.mayTake(consumer, each));
        if (message == null) {
            // Another consumer of the bypass may just have left out one of this one's groups.
            return leavesBypass(consumer)
                    ? step(consumer, pass, budget)
                    : load(consumer, cursor, pass, budget);
        }
        Backoff backoff = store.queues().backoff();
        if (backoff.pauses(consumer, message)) {
            if (!consumer.isDraining() || !backoff.endsSoon(consumer.subscription(), message)) {
                satisfied.add(consumer);
            }
            return false;
        }
        if (message.isExpired(store.clock().wallMs())) {
            store.queues().expire(consumer.subscription(), message);
            budget.spend(message.bytes());
        } else {
            budget.spend(deliver(consumer, message));
        }
        return true;
    }

    /** Looks for more messages, and returns whether the consumer's next step may find one. */
    private boolean load(
            QueueConsumer consumer, Cursor cursor, DispatchPass pass, WorkBudget budget) {
        Cursors.Progress progress = store.cursors().advance(cursor, store.queues()::markReady);
        if (progress == Cursors.Progress.SCANNING) {
            pass.narrow(consumer, cursor, false);
            return false;
        }
        if (progress == Cursors.Progress.FULL && consumer.bypass == null && joinsBypass(consumer)) {
            return step(consumer, pass, budget);
        }
        Cursor bypass =
                progress == Cursors.Progress.FULL
                        ? store.cursors().skipGroups(consumer.cursor, consumer.bypass)
                        : null;
        if (bypass != null) {
            consumer.bypass = bypass;
        } else if (progress != Cursors.Progress.LOADED) {
            pass.narrow(consumer, cursor, true);
            foundNothing(consumer);
            return false;
        }
        budget.spend(LOAD_COST_BYTES);
        return true;
    }

    private void foundNothing(QueueConsumer consumer) {
        // receiveNoWait must find a message whose commit has returned.
        if (!consumer.isDraining() || !consumer.subscription().awaitsCopies()) {
            satisfied.add(consumer);
        }
    }

    /** Delivers a message to a consumer and returns the number of bytes delivered. */
    private int deliver(QueueConsumer consumer, QueuedMessage message) {
        byte[] stored =
                consumer.subscription().destination().address().isQueue()
                        ? store.payloads().read(message.payload())
                        : store.payloads().readShared(message.payload());
        if (stored == null) {
            consumer.cursor.skip(message);
            return 0;
        }
        byte[] envelope = message.annotate(stored);
        JmsFields item =
                new JmsFields()
                        .with(JmsField.CONSUMER, consumer.clientNumber)
                        .with(JmsField.DELIVERY_ID, deliveries.acquire(consumer, message).id())
                        .with(JmsField.DELIVERY_COUNT, message.deliveryCount())
                        .with(JmsField.EXPIRATION, message.expiresAtMs())
                        .with(JmsField.MESSAGE, envelope);
        if (consumer.connection.id.startsWith(JmsProtocol.BRIDGE_PREFIX)) {
            item.with(JmsField.ARRIVAL, message.arrival());
        }
        if (consumer.connection.holder != 0) {
            JmsAddress source = consumer.subscription().destination().address();
            // A wildcard subscription does not know through which topic a routed message came.
            boolean isLocation =
                    source.isQueue()
                            || (consumer.subscription().sources().isEmpty()
                                    && !source.equals(
                                            JmsFields.peek(stored, JmsField.DESTINATION)));
            item.with(JmsField.DESTINATION, isLocation ? source : null);
            temporaries.reveal(JmsFields.peek(stored, JmsField.REPLY_TO), consumer.connection.user);
        }
        if (envelope.length - OVERSHOOT_BYTES_MAX > consumer.creditBytes()
                && consumer.connection.holder != 0
                && store.catalog().gate().isSiteAtLevel7()) {
            withholdBody(item);
        }
        int pushedBytes = item.get(JmsField.MESSAGE).length;
        pushes.computeIfAbsent(consumer.connection, key -> new ArrayList<>()).add(item);
        consumer.charge(envelope.length);
        consumer.connection.unsentBytes += pushedBytes;
        unsentBytes += pushedBytes;
        return envelope.length;
    }

    /**
     * Lets a gateway fetch the body when it has the memory. One message to thousands of its
     * subscribers would otherwise arrive thousands of times at once.
     */
    private static void withholdBody(JmsFields item) {
        byte[] whole = item.get(JmsField.MESSAGE);
        JmsFields envelope = JmsFields.decode(whole);
        int bodyBytes = envelope.get(JmsField.BODY, new byte[0]).length;
        if (bodyBytes > OVERSHOOT_BYTES_MAX) {
            envelope.with(JmsField.BODY, null).with(JmsField.BODY_LENGTH, bodyBytes);
            item.with(JmsField.MESSAGE, envelope.encode())
                    .with(JmsField.BYTES, (long) whole.length);
        }
    }

    private void pushAfterCommit(ClientConnection connection, List<JmsFields> items) {
        ClientLink link = Objects.requireNonNull(connection.link);
        long bytes = items.stream().mapToLong(item -> item.get(JmsField.MESSAGE).length).sum();
        store.rows()
                .afterCommit(() -> {
                    link.deliver(new JmsFields().with(JmsField.ITEMS, items));
                    connection.unsentBytes -= bytes;
                    unsentBytes -= bytes;
                    if (!throttled.isEmpty()) {
                        markThrottledReady();
                        wakeUp.run();
                    }
                });
    }
}
