package io.waystation.broker.jms.queue;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps deleted destinations and durable subscriptions, and undeletes them. Their rows stay as they
 * are, so open transactions and deliveries still end in them. Confined to the group's executor.
 *
 * <p>An undeleted subscription joins the destination that now has the name. If a <em>successor</em>
 * has taken its place there, the messages move to the successor in the background. They keep their
 * sort keys, and so precede the newer ones.
 *
 * <p>A purge moves messages to a deleted twin of their subscription, whose successor is the
 * original. Its undo does not bring back a subscription that has ended since.
 */
public final class DeletedDestinations {

    private static final Logger LOG = LoggerFactory.getLogger(DeletedDestinations.class);

    /** The limit on deleted objects: destinations, subscriptions and units of selector text. */
    private static final int OBJECTS_MAX = 20_000;

    private static final int SELECTOR_CHARS_PER_OBJECT = 100;

    /** Enough rows to spend a {@link WorkBudget}. */
    private static final int SLICE_ROWS = 2048;

    private static final long EXPIRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** The id of the purges that the quarantine restores. It precedes all other purges' ids. */
    private static final long REPUBLISHED_PURGE = 1;

    private final QueueStore store;
    private final Rows rows;
    private final Catalog catalog;
    private final BooleanSupplier isClockSuspect;
    private final BooleanSupplier isShortOfSpace;
    private final NavigableMap<Long, DeletedDestination> byId = new TreeMap<>();
    private final Set<Long> restoring = new LinkedHashSet<>();
    private final List<Long> purgedForGood = new ArrayList<>();
    private long nextExpiryNs;
    private boolean isSpaceNeeded;

    /**
     * Loads the deletions.
     *
     * @param isShortOfSpace returns whether purged messages must give up their space
     */
    public DeletedDestinations(
            QueueStore store, BooleanSupplier isClockSuspect, BooleanSupplier isShortOfSpace) {
        this.isShortOfSpace = isShortOfSpace;
        this.store = store;
        this.rows = store.rows();
        this.catalog = store.catalog();
        this.isClockSuspect = isClockSuspect;
        nextExpiryNs = store.clock().monotonicNs();
        rows.forEach(
                Table.UNDELETABLE.key(),
                row -> register(DeletedDestination.read(catalog.holder(row.keyPart(0)), row)));
    }

    /** Returns the deletions whose holder's id is at least {@code id}, oldest first. */
    public Collection<DeletedDestination> from(long id) {
        return byId.tailMap(id).values();
    }

    /** Deletes a destination that has neither consumers nor, any longer, the given link. */
    public void delete(Destination destination, String link) {
        if (!destination.address().isTemporary()) {
            keep(destination, List.copyOf(destination.subscriptions), "", link, 0);
        }
        catalog.delete(destination);
    }

    /** Deletes a subscription, or throws if it has consumers. */
    public void delete(Subscription subscription) {
        Destination topic = subscription.destination();
        if (subscription.consumers == 0 && !topic.address().isTemporary()) {
            keep(topic, List.of(subscription), subscription.spec().key().name(), "", 0);
        } else {
            catalog.unsubscribe(subscription);
        }
    }

    /** Returns whether a purge that is made now could be undone. */
    public boolean keepsPurges() {
        return catalog.gate().isOpenForLevel7() && !isShortOfSpace.getAsBoolean();
    }

    /**
     * Returns the subscription that keeps what a purge takes from another, or null if none does.
     */
    public @Nullable Subscription keeperOf(Subscription source, long purge) {
        if (!canKeep(source)) {
            return null;
        }
        Destination holder =
                from(purge).stream()
                        .filter(each -> each.purge() == purge && !each.isRestoring())
                        .map(DeletedDestination::holder)
                        .filter(each -> each.address().equals(source.destination().address()))
                        .findFirst()
                        .orElseGet(() -> keep(source.destination(), List.of(), "", "", purge));
        return twinIn(holder, source);
    }

    /** The newest twin is the likeliest, because a purge takes one subscription after another. */
    private Subscription twinIn(Destination holder, Subscription source) {
        for (Subscription twin : holder.subscriptions.reversed()) {
            if (twin.spec().equals(source.spec())) {
                return twin;
            }
        }
        return catalog.create(holder, source.spec());
    }

    /**
     * Moves a taken message to its {@linkplain #keeperOf keeper}, or deletes it if there is none.
     *
     * @param dueMs the time for which it was scheduled, or {@link Queues#AVAILABLE}
     */
    public void purgeTaken(
            Subscription source, QueuedMessage message, @Nullable Subscription keeper, long dueMs) {
        if (keeper == null) {
            notePurgedForGood(message);
            store.queues().remove(source, message);
        } else {
            store.queues().transferTaken(source, message, keeper, dueMs);
        }
    }

    private boolean canKeep(Subscription source) {
        return keepsPurges()
                && !source.destination().address().isTemporary()
                && source.spec().key().isDurable();
    }

    /**
     * Returns the subscriptions that keep a purged message from the quarantine. There are none if
     * its purge is final, or if this group has that purge, and thus the message, already.
     *
     * @param targets the subscriptions that would receive the message
     * @param untilMs the time until which the purge can be undone
     */
    public List<Subscription> keepersOfRepublished(List<Subscription> targets, long untilMs) {
        if (untilMs <= store.clock().wallMs()
                || purgesEndingAt(untilMs).anyMatch(each -> each.purge() != REPUBLISHED_PURGE)) {
            return List.of();
        }
        return targets.stream()
                .filter(each -> canKeep(each) && !each.spec().isBridge())
                .map(each -> keeperOfRepublished(each, untilMs))
                .toList();
    }

    private Subscription keeperOfRepublished(Subscription target, long untilMs) {
        Destination of = target.destination();
        Destination holder =
                purgesEndingAt(untilMs)
                        .filter(each -> !each.isRestoring())
                        .map(DeletedDestination::holder)
                        .filter(each -> each.address().equals(of.address()))
                        .findFirst()
                        .orElseGet(() -> keepRepublished(of, untilMs - Deletion.WINDOW_MS));
        return twinIn(holder, target);
    }

    private Destination keepRepublished(Destination of, long purgedAtMs) {
        Destination holder = catalog.withdraw(of, List.of());
        save(new DeletedDestination(holder, purgedAtMs, "", "", false, REPUBLISHED_PURGE));
        return holder;
    }

    private Stream<DeletedDestination> purgesEndingAt(long timeMs) {
        return byId.values().stream()
                .filter(each -> each.isPurge() && each.expiresAtMs() == timeMs);
    }

    /** Records in the log that a purge has removed a message, which nothing else there shows. */
    private void notePurgedForGood(QueuedMessage message) {
        if (catalog.gate().isOpenForLevel7()) {
            if (purgedForGood.isEmpty()) {
                rows.beforeFlush(this::savePurgedForGood);
            }
            purgedForGood.add(message.payload());
        }
    }

    private void savePurgedForGood() {
        RowWriter row = new RowWriter();
        long previous = 0;
        for (long payload : purgedForGood) {
            row.difference(payload, previous);
            previous = payload;
        }
        purgedForGood.clear();
        rows.put(Table.LAST_PURGED.key(), row);
    }

    /** Makes the earlier purges of a destination final. */
    public void discardPurges(JmsAddress address) {
        byId.values().stream()
                .filter(each -> each.isPurge() && !each.isRestoring())
                .filter(each -> each.holder().address().equals(address))
                .toList()
                .forEach(this::discard);
    }

    public boolean isNameInUse(DeletedDestination deleted) {
        return deleted.subscription().isEmpty()
                ? catalog.find(deleted.holder().address()) != null
                : deleted.holder().subscriptions.stream().anyMatch(each -> successor(each) != null);
    }

    /** Returns the number of messages that an undelete would bring back now. */
    public long returningMessages(DeletedDestination deleted) {
        return deleted.holder().subscriptions.stream()
                .filter(each -> !isOrphan(deleted, each))
                .mapToLong(each -> each.counters.depth)
                .sum();
    }

    /** Undoes a deletion. It stays listed while its messages move to a successor. */
    public void undelete(long id) {
        DeletedDestination deleted = byId.get(id);
        if (deleted == null) {
            throw JmsError.INVALID_DESTINATION.exception(
                    CodedMessage.of("JMS_UNDELETE_OVER", "The deletion can no longer be undone"));
        }
        Destination holder = deleted.holder();
        holder.subscriptions.forEach(this::requireCompatibleSuccessor);
        List<Subscription> orphans =
                holder.subscriptions.stream().filter(each -> isOrphan(deleted, each)).toList();
        requireDispensable(orphans, holder);
        List<Subscription> returning =
                holder.subscriptions.stream()
                        .filter(each -> successor(each) == null && !isOrphan(deleted, each))
                        .toList();
        boolean restoresSettings =
                deleted.isPurge() ? !isNameInUse(deleted) : deleted.subscription().isEmpty();
        Destination destination = catalog.reinstate(holder, returning);
        if (restoresSettings) {
            catalog.configure(destination, holder.ownSettings());
        }
        orphans.forEach(catalog::unsubscribe);
        returning.forEach(store.queues()::resumeTimers);
        save(deleted.restoring(true));
        merge(id, new WorkBudget());
    }

    /** Makes the deletions that hold messages final, because the disk needs their space. */
    public void releaseSpace() {
        isSpaceNeeded = true;
    }

    /** Runs one bounded step of merging and expiry, and returns whether more work may remain. */
    public boolean maintain() {
        WorkBudget budget = new WorkBudget();
        List.copyOf(restoring).forEach(id -> merge(id, budget));
        long nowNs = store.clock().monotonicNs();
        if (nowNs - nextExpiryNs >= 0) {
            nextExpiryNs = nowNs + EXPIRY_INTERVAL_NS;
            expire();
        }
        return budget.isSpent();
    }

    private Destination keep(
            Destination of,
            List<Subscription> subscriptions,
            String name,
            String link,
            long purge) {
        Destination holder = catalog.withdraw(of, subscriptions);
        save(new DeletedDestination(holder, store.clock().wallMs(), name, link, false, purge));
        return holder;
    }

    private @Nullable Subscription successor(Subscription deleted) {
        JmsAddress address = deleted.destination().address();
        if (isNamed(deleted)) {
            return catalog.subscription(deleted.spec().key());
        }
        return Stream.ofNullable(catalog.find(address))
                .flatMap(destination -> destination.subscriptions.stream())
                .filter(each -> each.spec().key().equals(deleted.spec().key()))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether a subscription can end before its destination does. */
    private static boolean isNamed(Subscription subscription) {
        return subscription.spec().isBridge()
                || (!subscription.destination().address().isQueue()
                        && !subscription.spec().isSchedule());
    }

    /** Returns whether a twin has the purged messages of a subscription that no longer exists. */
    private boolean isOrphan(DeletedDestination deleted, Subscription twin) {
        return deleted.isPurge() && isNamed(twin) && successor(twin) == null;
    }

    /** An undo drops its orphans, unless they are all it has or their subscriptions can return. */
    private void requireDispensable(List<Subscription> orphans, Destination holder) {
        if (orphans.isEmpty()) {
            return;
        }
        Set<SubscriptionSpec.Key> undeletable =
                byId.values().stream()
                        .filter(each ->
                                !each.isPurge() && each.holder().address().equals(holder.address()))
                        .flatMap(each -> each.holder().subscriptions.stream())
                        .map(each -> each.spec().key())
                        .collect(Collectors.toSet());
        for (Subscription orphan : orphans) {
            if (orphans.size() == holder.subscriptions.size()
                    || undeletable.contains(orphan.spec().key())) {
                throw JmsError.ILLEGAL_STATE.exception(
                        CodedMessage.of(
                                "UNDO_WITHOUT_SUBSCRIPTION",
                                "The subscription {0} no longer exists; undelete it or subscribe"
                                        + " again first",
                                orphan.spec().key().name()));
            }
        }
    }

    private void requireCompatibleSuccessor(Subscription deleted) {
        Subscription successor = successor(deleted);
        if (successor != null && !canReceive(successor, deleted)) {
            JmsAddress address = deleted.destination().address();
            throw JmsError.ILLEGAL_STATE.exception(
                    CodedMessage.of(
                            "UNDELETE_NAME_REUSED",
                            "The name {0} is now used with another topic or selector; delete its"
                                    + " new use first",
                            address.isQueue() ? address.name() : deleted.spec().key().name()));
        }
    }

    /** The successor's consumers must get no messages that they did not select or may not read. */
    private static boolean canReceive(Subscription successor, Subscription deleted) {
        return successor.destination().address().equals(deleted.destination().address())
                && successor.spec().selector().written().equals(deleted.spec().selector().written())
                && successor.sources.containsAll(deleted.sources);
    }

    private void merge(long id, WorkBudget budget) {
        DeletedDestination deleted = Objects.requireNonNull(byId.get(id));
        for (Subscription source : List.copyOf(deleted.holder().subscriptions)) {
            Subscription target = successor(source);
            if (target == null || !canReceive(target, source)) {
                // The successor was deleted in turn. The remaining messages can be undeleted again.
                save(deleted.restoring(false));
                return;
            }
            moveSlice(source, target, budget);
            // Messages of open transactions follow when those end.
            if (source.usedBytes() == 0) {
                catalog.unsubscribe(source);
                if (!deleted.isPurge()) {
                    rows.insert(
                            Table.SUCCESSOR.key(source.id()), new RowWriter().number(target.id()));
                }
            }
        }
        if (deleted.holder().subscriptions.isEmpty()) {
            discard(deleted);
        }
    }

    private void moveSlice(Subscription source, Subscription target, WorkBudget budget) {
        if (budget.isSpent()) {
            return;
        }
        List<QueuedMessage> available = store.available().from(source.id(), 0, SLICE_ROWS);
        for (int i = 0; i < available.size() && !budget.isSpent(); i++) {
            store.queues().take(source, available.get(i));
            store.queues().transferTaken(source, available.get(i), target, Queues.AVAILABLE);
            budget.spend(available.get(i).bytes());
        }
        List<Row> scheduled = rows.first(Table.SCHEDULED.key(source.id()), SLICE_ROWS);
        for (int i = 0; i < scheduled.size() && !budget.isSpent(); i++) {
            Row row = scheduled.get(i);
            QueuedMessage message = QueuedMessage.read(row);
            store.queues().takeScheduled(source, row.key());
            store.queues().transferTaken(source, message, target, row.keyPart(1));
            budget.spend(message.bytes());
        }
    }

    private void expire() {
        long objects = 0;
        boolean arePurgesFinal =
                byId.values().stream().anyMatch(DeletedDestination::isPurge)
                        && isShortOfSpace.getAsBoolean();
        for (DeletedDestination deleted : List.copyOf(byId.descendingMap().values())) {
            if (deleted.isRestoring()) {
                continue;
            }
            if (objects >= OBJECTS_MAX) {
                discardEarly(deleted, "too many objects have been deleted since");
            } else if (isSpaceNeeded && deleted.messages() > 0) {
                discardEarly(deleted, "the disk needs the space");
            } else if (arePurgesFinal && deleted.isPurge()) {
                discardEarly(deleted, "the disk or the group's size limit needs the space");
            } else if (deleted.expiresAtMs() <= store.clock().wallMs()
                    && !isClockSuspect.getAsBoolean()) {
                discard(deleted);
            }
            objects +=
                    1
                            + deleted.holder().subscriptions.stream()
                                    .mapToLong(each ->
                                            1
                                                    + each.spec().selector().text().length()
                                                            / SELECTOR_CHARS_PER_OBJECT)
                                    .sum();
            rows.checkpoint();
        }
        isSpaceNeeded = false;
    }

    private void discardEarly(DeletedDestination deleted, String reason) {
        LOG.warn(
                "The {} deleted messages of the JMS {} can no longer be undeleted: {}",
                deleted.messages(),
                deleted.holder().address(),
                reason);
        discard(deleted);
    }

    private void discard(DeletedDestination deleted) {
        long id = deleted.holder().id();
        catalog.delete(deleted.holder());
        rows.delete(Table.UNDELETABLE.key(id));
        byId.remove(id);
        restoring.remove(id);
    }

    private void save(DeletedDestination deleted) {
        rows.put(Table.UNDELETABLE.key(deleted.holder().id()), deleted.toRow());
        register(deleted);
    }

    private void register(DeletedDestination deleted) {
        long id = deleted.holder().id();
        byId.put(id, deleted);
        if (deleted.isRestoring()) {
            restoring.add(id);
        } else {
            restoring.remove(id);
        }
    }
}
