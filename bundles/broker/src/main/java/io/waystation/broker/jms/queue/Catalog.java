package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.policy.MessageRoutes;
import io.waystation.broker.jms.policy.OwnSettings;
import io.waystation.broker.jms.policy.Policies;
import io.waystation.broker.jms.queue.Destination.Origin;
import io.waystation.broker.jms.store.FeatureGate;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The registry of all JMS destinations and subscriptions. An invalid request throws an exception
 * before anything is changed.
 */
public final class Catalog {
    static final JmsAddress DEAD_LETTERS = JmsAddress.queue(JmsProtocol.DEAD_LETTER_QUEUE);

    private final Rows rows;
    private final FeatureGate gate;
    private final Policies policies;
    private final MessageRoutes routes;
    private final TopicSources sources;
    private final BooleanSupplier createsOnFirstUse;
    private final NavigableMap<Long, Destination> destinations = new TreeMap<>();
    private final Map<JmsAddress, Destination> byAddress = new HashMap<>();
    private final NavigableMap<Long, Subscription> subscriptions = new TreeMap<>();
    private final Map<SubscriptionSpec.Key, Subscription> byKey = new HashMap<>();
    private final Map<Long, Set<Destination>> byOwner = new HashMap<>();
    private final Map<String, UserQuota> quotas = new HashMap<>();
    private long selectorChars;

    /** The holders of {@link DeletedDestinations}, which have no name and count toward no limit. */
    private final Map<Long, Destination> holders = new HashMap<>();

    /** The number of subscriptions that do not belong to a holder. */
    private int liveSubscriptions;

    /** The number of destinations and subscriptions that this master has created. */
    long created;

    /** The ids of deleted subscriptions whose messages may not all have been removed yet. */
    final Deque<Long> deleted = new ArrayDeque<>();

    /** Keeps the counts of the deleted subscriptions of all temporary destinations. */
    final Gauge temporaries = new Gauge();

    /** Loads the destinations and subscriptions from the stored rows. */
    public Catalog(Rows rows, FeatureGate gate, BooleanSupplier createsOnFirstUse) {
        this.rows = rows;
        this.gate = gate;
        policies = new Policies(rows);
        routes = new MessageRoutes(rows);
        sources = new TopicSources(rows, routes);
        this.createsOnFirstUse = createsOnFirstUse;
        rows.forEach(Table.DESTINATION.key(), row -> register(Destination.read(row, policies)));
        rows.forEach(Table.HOLDER.key(), row -> registerHolder(Destination.read(row, policies)));
        rows.forEach(
                Table.SUBSCRIPTION.key(),
                row -> {
                    long id = row.number();
                    Destination destination =
                            Objects.requireNonNullElseGet(destinations.get(id), () -> holder(id));
                    register(
                            new Subscription(
                                    row.keyPart(0), destination, SubscriptionSpec.read(row)));
                });
        rows.forEach(
                Table.COUNTERS.key(),
                row -> Objects.requireNonNull(subscription(row.keyPart(0))).counters.read(row));
        rows.forEach(
                Table.SOURCES.key(),
                row -> sources.load(Objects.requireNonNull(subscription(row.keyPart(0))), row));
        rows.forEach(Table.DELETED.key(), row -> deleted.add(row.keyPart(0)));
        rows.forEach(
                Table.ORIGIN.key(),
                row ->
                        Objects.requireNonNull(destinations.get(row.keyPart(0))).origin =
                                row.flag() ? Origin.AUTOMATIC : Origin.DECLARED);
        rows.forEach(
                Table.OFFLINE.key(),
                row ->
                        Objects.requireNonNull(subscription(row.keyPart(0))).offlineSinceMs =
                                row.number());
    }

    public FeatureGate gate() {
        return gate;
    }

    public TopicSources sources() {
        return sources;
    }

    public Policies policies() {
        return policies;
    }

    public MessageRoutes routes() {
        return routes;
    }

    public @Nullable Destination find(JmsAddress address) {
        return byAddress.get(address);
    }

    /** Returns a destination, or throws an exception if it does not exist. */
    public Destination get(JmsAddress address) {
        Destination destination = find(address);
        if (destination == null) {
            throw JmsError.INVALID_DESTINATION.exception(
                    CodedMessage.of(
                            "JMS_NO_DESTINATION", "The {0} does not exist", address.described()));
        }
        return destination;
    }

    /**
     * Returns a destination. A missing one is created if auto-creation is enabled and the
     * destination is not temporary.
     */
    public Destination use(JmsAddress address) {
        if (find(address) == null && createsOnFirstUse() && !address.isTemporary()) {
            setOrigin(ensure(address, Destination.NO_OWNER), Origin.AUTOMATIC);
        }
        Destination destination = get(address);
        destination.isIdle = false;
        return destination;
    }

    boolean createsOnFirstUse() {
        return createsOnFirstUse.getAsBoolean();
    }

    /** Keeps a destination from being deleted when it is idle. */
    public void declare(Destination destination) {
        if (destination.origin != Origin.DECLARED && !destination.address().isTemporary()) {
            setOrigin(destination, Origin.DECLARED);
        }
    }

    /** Throws unless all of these new destinations can be created. */
    public void requireRoomFor(List<JmsAddress> added) {
        Limit.DESTINATIONS.check(destinations.size() + (long) added.size());
        Limit.SUBSCRIPTIONS.check(liveSubscriptions + (long) added.size());
        sources.requireRoomFor(added);
    }

    private void setOrigin(Destination destination, Origin origin) {
        destination.origin = origin;
        rows.put(
                Table.ORIGIN.key(destination.id()),
                new RowWriter().flag(origin == Origin.AUTOMATIC));
    }

    /** Returns how many more queues may be created. */
    int room() {
        return Math.min(
                Limit.DESTINATIONS.max() - destinations.size(),
                Limit.SUBSCRIPTIONS.max() - liveSubscriptions);
    }

    /** Stores since when a subscription has had no consumer; 0 removes that time. */
    public void setOfflineSince(Subscription subscription, long timeMs) {
        if (timeMs != 0) {
            rows.put(Table.OFFLINE.key(subscription.id()), new RowWriter().number(timeMs));
        } else if (subscription.offlineSinceMs != 0) {
            rows.delete(Table.OFFLINE.key(subscription.id()));
        }
        subscription.offlineSinceMs = timeMs;
    }

    /** Counts a subscription that a policy is about to delete, and its messages as dropped. */
    public void countEviction(Subscription subscription) {
        Gauge gauge = gaugeOf(subscription.destination());
        gauge.retired = gauge.retired.plusLosses(subscription.counters.depth, 1);
    }

    /** Returns null if the destination has been deleted. */
    public @Nullable Destination destination(long id) {
        return destinations.get(id);
    }

    /** Counts a send that a destination's duplicate window has dropped. */
    public void countRepeat(Destination destination) {
        Gauge gauge = gaugeOf(destination);
        gauge.retired = gauge.retired.plusRepeats(1);
    }

    /** Counts a message whose send was refused, if its destination exists. */
    public void countRefusal(JmsAddress address) {
        Destination destination = find(address);
        if (destination != null) {
            Gauge gauge = gaugeOf(destination);
            gauge.retired = gauge.retired.plusRefused(1);
        }
    }

    private Gauge gaugeOf(Destination destination) {
        return destination.address().isTemporary() ? temporaries : destination.gauge;
    }

    /**
     * Returns a destination, creating it if it does not exist.
     *
     * @param owner the number of the connection that owns a new destination, or {@link
     *     Destination#NO_OWNER}
     */
    public Destination ensure(JmsAddress address, long owner) {
        Destination destination = find(address);
        if (destination != null) {
            return destination;
        }
        destination = createEmpty(address, owner);
        if (address.isQueue()) {
            create(destination, SubscriptionSpec.QUEUE);
        }
        return destination;
    }

    private Destination createEmpty(JmsAddress address, long owner) {
        if (!address.equals(DEAD_LETTERS)) {
            requireRoomFor(List.of(address));
            Limit.TEMPORARY_DESTINATIONS.check(byOwner.getOrDefault(owner, Set.of()).size() + 1L);
        }
        Destination destination =
                new Destination(rows.nextId(), address, owner, OwnSettings.NONE, policies);
        rows.insert(Table.DESTINATION.key(destination.id()), destination.toRow());
        created++;
        register(destination);
        return destination;
    }

    /**
     * Returns a dead-letter or expiry queue, creating it if necessary. Never fails: if no further
     * destination may be created, it returns the default dead-letter queue.
     */
    Subscription targetQueue(String name) {
        Destination target;
        try {
            target = ensure(JmsAddress.queue(name), Destination.NO_OWNER);
        } catch (WireException limitExceeded) {
            target = ensure(DEAD_LETTERS, Destination.NO_OWNER);
        }
        declare(target);
        return target.queue();
    }

    public void configure(Destination destination, OwnSettings settings) {
        destination.configure(settings);
        setOrigin(destination, Origin.DECLARED);
        rows.put(Table.DESTINATION.key(destination.id()), destination.toRow());
    }

    /** Deletes a destination that has no consumers, with its subscriptions and messages. */
    public void delete(Destination destination) {
        destination.requireIdle();
        List.copyOf(destination.subscriptions).forEach(this::unsubscribe);
        if (destination.isDeleted) {
            rows.delete(Table.HOLDER.key(destination.id()));
            holders.remove(destination.id());
            return;
        }
        rows.delete(Table.DESTINATION.key(destination.id()));
        if (destination.origin != Origin.UNKNOWN) {
            rows.delete(Table.ORIGIN.key(destination.id()));
        }
        destinations.remove(destination.id());
        byAddress.remove(destination.address());
        Set<Destination> owned = byOwner.get(destination.owner());
        if (owned != null && owned.remove(destination) && owned.isEmpty()) {
            byOwner.remove(destination.owner());
        }
    }

    Destination holder(long id) {
        return Objects.requireNonNull(holders.get(id));
    }

    /** Moves idle subscriptions of a destination to a new holder, which frees their names. */
    Destination withdraw(Destination from, List<Subscription> withdrawn) {
        Destination holder =
                new Destination(
                        rows.nextId(),
                        from.address(),
                        Destination.NO_OWNER,
                        from.ownSettings(),
                        policies);
        rows.insert(Table.HOLDER.key(holder.id()), holder.toRow());
        registerHolder(holder);
        for (Subscription subscription : withdrawn) {
            from.gauge.retire(subscription);
            move(subscription, holder);
        }
        return holder;
    }

    /**
     * Moves subscriptions of a holder to the destination of its name, which is created if
     * necessary.
     */
    Destination reinstate(Destination holder, List<Subscription> returning) {
        Destination existing = find(holder.address());
        long added = returning.size();
        Limit.SUBSCRIPTIONS.check(liveSubscriptions + added);
        Limit.TOPIC_SUBSCRIPTIONS.check(
                added + (existing == null ? 0 : existing.subscriptions.size()));
        Limit.SELECTOR_CHARS.check(
                selectorChars
                        + returning.stream()
                                .mapToLong(each -> each.spec().selector().text().length())
                                .sum());
        sources.requireRoom(returning.stream().flatMap(each -> each.sources.stream()).toList());
        Destination destination =
                existing == null ? createEmpty(holder.address(), Destination.NO_OWNER) : existing;
        returning.forEach(subscription -> move(subscription, destination));
        declare(destination);
        destination.subscriptions.sort(Comparator.comparingLong(Subscription::id));
        return destination;
    }

    /** Returns whether a subscription still exists and is not deleted. */
    public boolean isLive(Subscription subscription) {
        return subscriptions.containsKey(subscription.id()) && !subscription.isDeleted();
    }

    /**
     * Returns the subscription with an id, or the one that an undelete merged it into; null if
     * deleted.
     */
    @Nullable Subscription liveSubscription(long id) {
        Subscription subscription = subscription(id);
        if (subscription != null) {
            return subscription.isDeleted() ? null : subscription;
        }
        Row successor = rows.get(Table.SUCCESSOR.key(id));
        return successor == null ? null : liveSubscription(successor.number());
    }

    void reportLimits(ReplicaAlarms alarms) {
        Limit.DESTINATIONS.report(destinations.size(), alarms);
        Limit.SUBSCRIPTIONS.report(liveSubscriptions, alarms);
        Limit.SELECTOR_CHARS.report(selectorChars, alarms);
        Limit.POLICIES.report(policies.all().size(), alarms);
        Limit.ROUTES.report(routes.saved().size(), alarms);
        sources.reportLimits(alarms);
    }

    public UserQuota quotaOf(String user) {
        return quotas.computeIfAbsent(user, UserQuota::new);
    }

    /** Returns a copy of a connection's temporary destinations. */
    public List<Destination> ownedBy(long connection) {
        return List.copyOf(byOwner.getOrDefault(connection, Set.of()));
    }

    /** Returns the destinations whose id is at least {@code id}, in creation order. */
    public Collection<Destination> destinationsFrom(long id) {
        return destinations.tailMap(id).values();
    }

    /**
     * Returns the subscriptions whose id is at least {@code id}, in creation order, including
     * {@linkplain Subscription#isDeleted deleted} ones.
     */
    public Collection<Subscription> subscriptionsFrom(long id) {
        return subscriptions.tailMap(id).values();
    }

    public @Nullable Subscription subscription(long id) {
        return subscriptions.get(id);
    }

    public @Nullable Subscription subscription(SubscriptionSpec.Key key) {
        return byKey.get(key);
    }

    /**
     * Creates a subscription to a topic. An existing subscription with the same key is replaced,
     * provided that it has no consumers.
     */
    public Subscription subscribe(Destination topic, SubscriptionSpec spec) {
        Limit.SUBSCRIPTIONS.check(liveSubscriptions + 1L);
        Limit.TOPIC_SUBSCRIPTIONS.check(topic.subscriptions.size() + 1L);
        Limit.SELECTOR_CHARS.check(selectorChars + spec.selector().text().length());
        Subscription replaced = subscription(spec.key());
        if (replaced != null) {
            unsubscribe(replaced);
        }
        return create(topic, spec);
    }

    /** Deletes a subscription that has no consumers. Its messages are removed in the background. */
    public void unsubscribe(Subscription subscription) {
        if (subscription.consumers > 0) {
            throw JmsError.ILLEGAL_STATE.exception(
                    CodedMessage.of(
                            "JMS_SUBSCRIPTION_ACTIVE",
                            "Subscription {0} has an active consumer",
                            subscription.spec().key().name()));
        }
        long id = subscription.id();
        rows.delete(Table.SUBSCRIPTION.key(id));
        rows.delete(Table.COUNTERS.key(id));
        sources.detach(subscription);
        if (subscription.counters.depth > 0) {
            rows.insert(Table.DELETED.key(id), new RowWriter());
            deleted.add(id);
        }
        subscriptions.remove(id);
        gaugeOf(subscription.destination()).retire(subscription);
        subscription.destination().quota().add(-subscription.usedBytes());
        leaveDestination(subscription);
    }

    private void move(Subscription subscription, Destination to) {
        leaveDestination(subscription);
        subscription.moveTo(to);
        rows.put(
                Table.SUBSCRIPTION.key(subscription.id()),
                subscription.spec().writeTo(new RowWriter().number(to.id())));
        register(subscription);
    }

    private void leaveDestination(Subscription subscription) {
        setOfflineSince(subscription, 0);
        sources.suspend(subscription);
        subscription.destination().subscriptions.remove(subscription);
        if (!subscription.isDeleted()) {
            liveSubscriptions--;
            byKey.remove(subscription.spec().key());
            selectorChars -= subscription.spec().selector().text().length();
        }
    }

    private void registerHolder(Destination holder) {
        holder.isDeleted = true;
        holders.put(holder.id(), holder);
    }

    Subscription create(Destination destination, SubscriptionSpec spec) {
        Subscription subscription = new Subscription(rows.nextId(), destination, spec);
        rows.insert(
                Table.SUBSCRIPTION.key(subscription.id()),
                spec.writeTo(new RowWriter().number(destination.id())));
        created++;
        register(subscription);
        return subscription;
    }

    private void register(Destination destination) {
        destinations.put(destination.id(), destination);
        byAddress.put(destination.address(), destination);
        if (destination.owner() != Destination.NO_OWNER) {
            byOwner.computeIfAbsent(destination.owner(), owner -> new LinkedHashSet<>())
                    .add(destination);
        }
    }

    private void register(Subscription subscription) {
        SubscriptionSpec spec = subscription.spec();
        subscriptions.put(subscription.id(), subscription);
        subscription.destination().subscriptions.add(subscription);
        if (subscription.isDeleted()) {
            return;
        }
        liveSubscriptions++;
        sources.resume(subscription);
        selectorChars += spec.selector().text().length();
        if (!spec.key().name().isEmpty()) {
            byKey.put(spec.key(), subscription);
        }
    }
}
