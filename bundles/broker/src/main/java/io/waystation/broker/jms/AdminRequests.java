package io.waystation.broker.jms;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.jms.bridge.Bridges;
import io.waystation.broker.jms.policy.DestinationSettings;
import io.waystation.broker.jms.policy.OwnSettings;
import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.queue.Browser;
import io.waystation.broker.jms.queue.BulkTransfer;
import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.DeletedDestination;
import io.waystation.broker.jms.queue.DeletedDestinations;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.Measurement;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.Reply;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.SubscriptionSpec;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.schedule.ScheduleRequests;
import io.waystation.broker.jms.session.ClientRequests;
import io.waystation.broker.jms.session.Republisher;
import io.waystation.broker.jms.session.XaBranch;
import io.waystation.broker.jms.session.XaBranches;
import io.waystation.broker.jms.store.BackgroundReads;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsSetting;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Executes {@linkplain JmsCommand management commands}. Confined to the group's executor. */
final class AdminRequests {
    private static final int PAGE_SIZE = 250;

    private final QueueStore store;
    private final Catalog catalog;
    private final PolicyRequests policies;
    private final RouteRequests routes;
    private final ClientRequests clients;
    private final XaBranches branches;
    private final Bridges bridges;
    private final DeletedDestinations deleted;
    private final Republisher republisher;
    private final ScheduleRequests schedule;

    AdminRequests(
            QueueStore store,
            ClientRequests clients,
            Bridges bridges,
            DeletedDestinations deleted,
            BackgroundReads reads) {
        this.deleted = deleted;
        this.schedule = new ScheduleRequests(store, reads, deleted, clients.keys());
        this.clients = clients;
        this.republisher = clients.republisher(store, deleted);
        this.store = store;
        this.catalog = store.catalog();
        this.policies = new PolicyRequests(catalog);
        this.routes = new RouteRequests(catalog);
        this.branches = clients.branches();
        this.bridges = bridges;
    }

    void execute(Caller caller, JmsFields request, Reply reply) {
        switch (command(request.get(JmsField.NAME))) {
            case LIST_SCHEDULED -> schedule.list(caller, request, reply);
            case READ_SCHEDULED -> reply.with(() -> schedule.readChunk(caller, request));
            case PREVIEW_CANCEL -> schedule.count(caller, request, reply);
            case CANCEL_SCHEDULED -> schedule.cancel(caller, request, reply);
            default -> administer(caller, request, reply);
        }
    }

    private void administer(Caller caller, JmsFields request, Reply reply) {
        caller.requireAdministrator();
        switch (command(request.get(JmsField.NAME))) {
            case BROWSE ->
                    new Browser(store, Browser.Scope.ALL)
                            .page(destination(request).queue(), request, reply);
            case PURGE -> purge(request, reply);
            case PREVIEW_PURGE -> new BulkTransfer(store, request, reply).count();
            case MOVE ->
                    new BulkTransfer(store, request, reply)
                            .moveTo(
                                    catalog.get(JmsAddress.queue(text(request, "target", "")))
                                            .queue());
            case RETRY ->
                    new BulkTransfer(store, request, reply)
                            .retry(flag(request, JmsCommand.KEEPS_DUPLICATES));
            default -> reply.with(() -> executeNow(caller, request));
        }
    }

    private void purge(JmsFields request, Reply reply) {
        boolean isUndoable = flag(request, JmsCommand.UNDOABLE);
        boolean isPartial = !request.get(JmsField.SELECTOR, "").isBlank();
        boolean isFirst = !request.has(JmsField.CONTINUATION);
        if (!isUndoable && isFirst && !isPartial) {
            deleted.discardPurges(destination(request).address());
        }
        new BulkTransfer(store, request, reply)
                .purge(
                        isPartial || isFirst
                                ? clients.keys().purge(destination(request), isPartial)
                                : _ -> {},
                        deleted,
                        isUndoable);
    }

    private JmsFields executeNow(Caller caller, JmsFields request) {
        long cursor = request.get(JmsField.CURSOR, 0L);
        return switch (command(request.get(JmsField.NAME))) {
            case LIST_DESTINATIONS ->
                    page(
                            request.has(JmsField.DESTINATION)
                                    ? Stream.of(destination(request))
                                    : catalog.destinationsFrom(cursor).stream(),
                            Destination::id,
                            this::describeDestination);
            case PUT_DESTINATION -> done(() -> put(request));
            case DELETE_DESTINATION -> done(() -> delete(request));
            case LIST_DELETED -> listDeleted(cursor);
            case UNDELETE -> done(() -> deleted.undelete(number(request, "id", 0, Long.MAX_VALUE)));
            case LIST_POLICIES -> policies.list();
            case PUT_POLICY -> done(() -> policies.put(request));
            case DELETE_POLICY -> done(() -> policies.delete(request));
            case EFFECTIVE_SETTINGS -> policies.effective(request);
            case LIST_ROUTES -> page(routes.from(cursor), StoredRoute::id, RouteRequests::describe);
            case PUT_ROUTE -> done(() -> routes.put(request));
            case CHECK_ROUTE -> done(() -> RouteRequests.check(request, catalog.gate()));
            case DELETE_ROUTE -> done(() -> routes.delete(request));
            case LIST_SUBSCRIPTIONS ->
                    page(
                            subscriptionsFrom(cursor, request).filter(AdminRequests::isListed),
                            Subscription::id,
                            AdminRequests::describeSubscription);
            case DELETE_SUBSCRIPTION ->
                    done(() -> unsubscribe(number(request, "id", 0, Long.MAX_VALUE)));
            case BROWSE,
                    PURGE,
                    PREVIEW_PURGE,
                    MOVE,
                    RETRY,
                    LIST_SCHEDULED,
                    READ_SCHEDULED,
                    PREVIEW_CANCEL,
                    CANCEL_SCHEDULED ->
                    throw new IllegalStateException("needs a scan");
            case REPUBLISH ->
                    republisher.execute(
                            number(request, "tail", 0, Long.MAX_VALUE), cursor, request);
            case MEASURE_DESTINATIONS -> new Measurement(store).page(request);
            case LIST_CONSUMERS ->
                    clients.consumersOf(destination(request), store.clock().wallMs());
            case SEND_MESSAGE ->
                    done(() ->
                            clients.sendAsOperator(
                                    target(request.get(JmsField.DESTINATION)),
                                    JmsFields.decode(request.get(JmsField.MESSAGE))));
            case LIST_TRANSACTIONS ->
                    new JmsFields()
                            .with(
                                    JmsField.ITEMS,
                                    branches.inDoubt().stream()
                                            .map(AdminRequests::describeBranch)
                                            .toList());
            case COMMIT_TRANSACTION -> done(() -> branches.completeHeuristically(request, true));
            case ROLLBACK_TRANSACTION -> done(() -> branches.completeHeuristically(request, false));
            case FORGET_TRANSACTION -> done(() -> branches.forget(caller, request));
        };
    }

    /** A queue is created as by any producer. A new topic would only discard the message. */
    private Destination target(JmsAddress address) {
        return address.kind() == JmsAddress.Kind.QUEUE
                ? catalog.use(address)
                : catalog.get(address);
    }

    private Destination destination(JmsFields request) {
        return catalog.get(request.get(JmsField.DESTINATION));
    }

    private Stream<Subscription> subscriptionsFrom(long id, JmsFields request) {
        return request.has(JmsField.DESTINATION)
                ? destination(request).subscriptions().stream().filter(each -> each.id() >= id)
                : catalog.subscriptionsFrom(id).stream();
    }

    private void put(JmsFields request) {
        JmsAddress address = request.get(JmsField.DESTINATION);
        if (address.isTemporary()) {
            throw JmsError.INVALID_REQUEST.exception(
                    "A temporary destination cannot be configured");
        }
        Destination existing = catalog.find(address);
        OwnSettings current = existing == null ? OwnSettings.NONE : existing.ownSettings();
        OwnSettings settings = current.with(request.get(JmsField.PROPERTIES, Map.of()));
        String topic = text(request, "rocketmqTopic", bridges.topicOf(existing));
        bridges.checkLink(address, topic);
        List<DestinationPattern> sources = missingSources(address, existing);
        catalog.sources().requireRoom(sources);
        Destination destination = catalog.ensure(address, Destination.NO_OWNER);
        catalog.configure(destination, settings);
        if (!sources.isEmpty()) {
            catalog.sources().attach(destination.queue(), sources);
        }
        bridges.link(destination, topic);
    }

    /**
     * Returns the virtual topic to which a queue has yet to be subscribed, if any. Open consumers
     * of such a queue take its name literally.
     */
    private List<DestinationPattern> missingSources(
            JmsAddress address, @Nullable Destination existing) {
        DestinationPattern topic =
                address.isQueue() ? catalog.routes().awaitedTopic(address.name()) : null;
        if (topic == null) {
            return List.of();
        }
        return existing == null
                        || (existing.queue().sources().isEmpty()
                                && existing.queue().consumers() == 0)
                ? List.of(topic)
                : List.of();
    }

    private void requireUnused(Destination destination) {
        String subject = "The " + destination.address();
        if (catalog.sources().recipients(destination).stream().anyMatch(AdminRequests::isListed)) {
            throw JmsError.ILLEGAL_STATE.exception(
                    subject + " has subscriptions; close or unsubscribe them first");
        }
        // ActiveMQ keeps them elsewhere, so its clients do not expect to lose them.
        if (destination.subscriptions().stream()
                .anyMatch(each -> each.counters().scheduled() > 0)) {
            throw JmsError.ILLEGAL_STATE.exception(
                    subject
                            + " has scheduled messages; wait for them, or delete it in the"
                            + " console");
        }
    }

    private void delete(JmsFields request) {
        boolean ifUnused = flag(request, JmsCommand.IF_UNUSED);
        if (ifUnused && catalog.find(request.get(JmsField.DESTINATION)) == null) {
            return;
        }
        Destination destination = destination(request);
        catalog.routes().requireUnnamed(destination.address());
        destination.requireIdle();
        if (ifUnused) {
            requireUnused(destination);
        }
        String link = bridges.topicOf(destination);
        bridges.link(destination, "");
        deleted.delete(destination, link);
    }

    private JmsFields listDeleted(long cursor) {
        return page(
                        deleted.from(cursor).stream(),
                        each -> each.holder().id(),
                        this::describeDeleted)
                .with(
                        JmsField.PROPERTIES,
                        new HashMap<String, @Nullable Object>(
                                Map.of(
                                        "windowMs",
                                        Deletion.WINDOW_MS,
                                        "keepsPurges",
                                        deleted.keepsPurges())));
    }

    private JmsFields describeDeleted(DeletedDestination item) {
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        attributes.put("id", item.holder().id());
        attributes.put("subscription", item.subscription());
        attributes.put("deletedAtMs", item.deletedAtMs());
        attributes.put("expiresAtMs", item.expiresAtMs());
        attributes.put("messages", deleted.returningMessages(item));
        attributes.put("nameInUse", deleted.isNameInUse(item));
        attributes.put("purge", item.isPurge());
        attributes.put("restoring", item.isRestoring());
        attributes.put("rocketmqTopic", item.link());
        return new JmsFields()
                .with(JmsField.DESTINATION, item.holder().address())
                .with(JmsField.PROPERTIES, attributes);
    }

    private void unsubscribe(long id) {
        Subscription subscription = catalog.subscription(id);
        if (subscription == null || !isListed(subscription)) {
            throw JmsError.INVALID_DESTINATION.exception("Subscription " + id + " does not exist");
        }
        deleted.delete(subscription);
    }

    private static boolean isListed(Subscription subscription) {
        return !subscription.destination().address().isQueue()
                && !subscription.spec().isBridge()
                && !subscription.spec().isSchedule()
                && !subscription.isDeleted();
    }

    private JmsFields describeDestination(Destination destination) {
        List<Subscription> subscriptions =
                destination.subscriptions().stream()
                        .filter(each -> !each.spec().isBridge())
                        .toList();
        Map<String, @Nullable Object> attributes =
                totals(subscriptions, destination.enqueuedWithoutSubscription());
        DestinationSettings settings = destination.settings();
        attributes.put("messagesMax", settings.messagesMax());
        attributes.put("bytesMax", settings.bytesMax());
        attributes.put("deliveriesMax", settings.deliveriesMax());
        attributes.put("redeliveryDelayMs", settings.redeliveryDelayMs());
        attributes.put("deadLetterQueue", settings.deadLetterQueue());
        attributes.put("expiryQueue", settings.expiryQueue());
        attributes.put("rocketmqTopic", bridges.topicOf(destination));
        attributes.put("declared", destination.isDeclared());
        // These messages are acknowledged, but not yet part of the depth.
        attributes.put(
                "awaitsMessages",
                bridges.isImporting(destination)
                        || subscriptions.stream().anyMatch(Subscription::awaitsCopies));
        return new JmsFields()
                .with(JmsField.DESTINATION, destination.address())
                .with(JmsField.PROPERTIES, attributes);
    }

    private static JmsFields describeSubscription(Subscription subscription) {
        Map<String, @Nullable Object> attributes = totals(List.of(subscription), 0);
        attributes.put("id", subscription.id());
        attributes.put("dropped", subscription.counters().dropped());
        SubscriptionSpec spec = subscription.spec();
        return new JmsFields()
                .with(JmsField.DESTINATION, subscription.destination().address())
                .with(JmsField.CLIENT_ID, spec.key().clientId())
                .with(JmsField.NAME, spec.key().name())
                .with(JmsField.DURABLE, spec.key().isDurable())
                .with(JmsField.SHARED, spec.isShared())
                .with(JmsField.SELECTOR, spec.selector().written())
                .with(JmsField.PROPERTIES, attributes);
    }

    private static JmsFields describeBranch(XaBranch branch) {
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        attributes.put("xid", branch.xid());
        attributes.put("state", branch.state().name());
        attributes.put("startedAtMs", branch.startedAtMs());
        attributes.put("sends", branch.sends());
        attributes.put("acknowledgements", branch.acknowledgements());
        return new JmsFields().with(JmsField.PROPERTIES, attributes);
    }

    private static Map<String, @Nullable Object> totals(
            List<Subscription> subscriptions, long alsoEnqueued) {
        Map<String, @Nullable Object> totals = new LinkedHashMap<>();
        BiConsumer<String, ToLongFunction<Subscription>> sum =
                (name, value) -> totals.put(name, subscriptions.stream().mapToLong(value).sum());
        sum.accept("depth", each -> each.counters().depth());
        sum.accept("bytes", each -> each.counters().bytes());
        sum.accept("scheduled", each -> each.counters().scheduled());
        totals.put(
                "enqueued",
                alsoEnqueued
                        + subscriptions.stream()
                                .mapToLong(each -> each.counters().enqueued())
                                .sum());
        sum.accept("expired", each -> each.counters().expired());
        sum.accept("deadLettered", each -> each.counters().deadLettered());
        sum.accept("delivering", Subscription::delivering);
        sum.accept("consumers", Subscription::consumers);
        return totals;
    }

    private static <T> JmsFields page(
            Stream<T> remaining, ToLongFunction<T> id, Function<T, JmsFields> describe) {
        List<T> page = remaining.limit(PAGE_SIZE).toList();
        JmsFields response =
                new JmsFields().with(JmsField.ITEMS, page.stream().map(describe).toList());
        return page.size() < PAGE_SIZE
                ? response
                : response.with(JmsField.CURSOR, id.applyAsLong(page.getLast()) + 1);
    }

    private static JmsFields done(Runnable change) {
        change.run();
        return new JmsFields();
    }

    private static JmsCommand command(String name) {
        try {
            return JmsCommand.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw JmsError.UNSUPPORTED.exception(
                    "The broker does not know this management command");
        }
    }

    private static long number(JmsFields request, String name, long ifAbsent, long max) {
        if (argument(request, name, ifAbsent) instanceof Long value && value >= 0 && value <= max) {
            return value;
        }
        throw JmsSetting.outOfRange(name, max);
    }

    private static boolean flag(JmsFields request, String name) {
        return argument(request, name, false).equals(true);
    }

    private static String text(JmsFields request, String name, String ifAbsent) {
        return argument(request, name, ifAbsent).toString();
    }

    private static Object argument(JmsFields request, String name, Object ifAbsent) {
        var arguments = request.find(JmsField.PROPERTIES);
        Object value = arguments == null ? null : arguments.get(name);
        return value == null ? ifAbsent : value;
    }
}
