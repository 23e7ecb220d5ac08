package io.waystation.broker.jms.session;

import io.waystation.broker.group.alarm.DifferingRepeats;
import io.waystation.broker.jms.queue.Browser;
import io.waystation.broker.jms.queue.DeletedDestinations;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.DestinationStorage;
import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.QueueSweeper;
import io.waystation.broker.jms.queue.Reply;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.UserQuota;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.request.JmsRequest;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.Permission;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsOutcome;
import io.waystation.wire.jms.JmsProtocol;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Executes the requests of JMS clients. An instance is used only while this replica remains master.
 */
public final class ClientRequests {
    private final QueueStore store;
    private final String resourceManager;
    private final Deliveries deliveries;
    private final Dispatcher dispatcher;
    private final Consumers consumers;
    private final Uploads uploads;
    private final SlowSubscribers slow;
    private final DuplicateKeys keys;
    private final FanOut fanOut;
    private final Publisher publisher;
    private final Transactions transactions;
    private final XaBranches branches;
    private final RequestOutcomes outcomes;
    private final TemporaryDestinations temporaries;
    private final EarlyAcknowledgements early;
    private final SendCredits credits;
    private final Connections connections;

    /**
     * Loads the connections and their resources. Call {@link #expire} before the first request.
     *
     * @param resourceManager the name that identifies this broker as an XA resource manager
     * @param wakeUp requests another call of {@link Dispatcher#dispatch}
     */
    public ClientRequests(
            QueueStore store,
            DestinationStorage storage,
            ReplicaAlarms alarms,
            String resourceManager,
            Runnable wakeUp) {
        this.store = store;
        this.resourceManager = resourceManager;
        deliveries = new Deliveries(store);
        temporaries = new TemporaryDestinations(store);
        dispatcher = new Dispatcher(store, deliveries, temporaries, wakeUp);
        consumers = new Consumers(store, deliveries, dispatcher);
        uploads = new Uploads(store);
        slow = new SlowSubscribers(store, this::disconnect);
        keys = new DuplicateKeys(store, new DifferingRepeats(alarms, store.clock()));
        fanOut = new FanOut(store, slow, keys);
        publisher = new Publisher(store, storage, uploads, fanOut, keys, alarms);
        transactions = new Transactions(store, publisher, fanOut, deliveries);
        branches = new XaBranches(store.rows(), transactions, store.clock());
        outcomes = new RequestOutcomes(store.rows());
        early = new EarlyAcknowledgements(store.rows(), deliveries);
        credits = new SendCredits(store, storage);
        connections =
                new Connections(store.rows(), store.clock(), outcomes, early, new Resources());
        load(store.rows());
    }

    public Dispatcher dispatcher() {
        return dispatcher;
    }

    /**
     * Brings the consumers up to date with new queues and access rules. Call it before a dispatch.
     */
    public void refreshConsumers(AccessRules rules) {
        consumers.refresh(rules);
    }

    public SlowSubscribers slowSubscribers() {
        return slow;
    }

    /** Distributes a bounded part of the large transactions, and returns whether more remains. */
    public boolean resumeFanOut() {
        return fanOut.resume();
    }

    public DuplicateKeys keys() {
        return keys;
    }

    public QueueSweeper.Router router() {
        return publisher::routeDue;
    }

    public XaBranches branches() {
        return branches;
    }

    /**
     * Publishes a message from a RocketMQ client to a JMS destination. Returns false if that
     * destination is full.
     */
    public boolean publishImported(JmsFields envelope) {
        return publisher.publishImported(envelope);
    }

    /**
     * Returns a {@link Republisher} for the given store. It republishes JMS messages that were
     * recovered from a truncated log tail.
     */
    public Republisher republisher(QueueStore queues, DeletedDestinations deleted) {
        return new Republisher(queues, publisher, deleted);
    }

    /** Executes {@link io.waystation.wire.jms.JmsCommand#LIST_CONSUMERS}. */
    public JmsFields consumersOf(Destination destination, long nowMs) {
        return ConsumerListing.of(destination, connections.all(), nowMs);
    }

    /** Executes {@link io.waystation.wire.jms.JmsCommand#SEND_MESSAGE}. */
    public void sendAsOperator(Destination destination, JmsFields envelope) {
        if (envelope.has(JmsField.UPLOAD) || envelope.has(JmsField.BODY_LENGTH)) {
            throw JmsError.INVALID_REQUEST.exception("The body must be inside the envelope");
        }
        try {
            publisher.republish(
                    envelope.with(JmsField.DESTINATION, destination.address()), List.of());
        } catch (WireException e) {
            store.catalog().countRefusal(destination.address());
            throw e;
        }
    }

    /** Reads the clients' acknowledgement sockets. Call it many times a second. */
    public void collectAcknowledged() {
        early.collect();
    }

    /** Closes the connections and rolls back the XA branches that have timed out. */
    public void expire() {
        connections.expire();
        temporaries.forgetClosedWatchers();
        deliveries.releaseAbandonedGroups();
        branches.expire();
        credits.expire();
    }

    /** Raises an alarm for each limit that is nearly reached. */
    public void reportLimits(ReplicaAlarms alarms) {
        Limit.CONNECTIONS.report(connections.all().size(), alarms);
        consumers.reportLimits(alarms);
        deliveries.reportLimits(alarms);
        transactions.reportLimits(alarms);
        branches.reportLimits(alarms);
    }

    /** Closes all client sockets, so that the clients reconnect. */
    public void closeLinks() {
        connections.closeLinks();
    }

    /**
     * Executes a JMS request and passes its result to the callback, either immediately or during a
     * later message dispatch.
     */
    public void execute(JmsRequest request, Reply reply) {
        Consumer<JmsFields> response = result -> reply.with(() -> result);
        if (request.operation() == JmsOperation.CONNECT) {
            response.accept(connect(request));
            return;
        } else if (request.operation() == JmsOperation.OPEN_ACKNOWLEDGEMENTS) {
            connections.openAcknowledgements(request.link(), request.caller(), request.fields());
            response.accept(new JmsFields());
            return;
        }
        ClientConnection connection = connections.touch(request.link());
        if (connection == null) {
            throw JmsError.RECONNECT.exception("The socket has no JMS connection");
        }
        JmsFields fields = request.fields();
        switch (request.operation()) {
            case FLOW ->
                    consumers.flow(
                            connection,
                            request.caller(),
                            fields,
                            () -> response.accept(new JmsFields()));
            case BROWSE ->
                    browserOf(connection).page(browsedQueue(connection, request), fields, reply);
            case READ_CHUNK -> response.accept(readChunk(connection, request));
            case DESCRIBE_SUBSCRIPTION ->
                    response.accept(consumers.describe(connection, request.caller(), fields));
            case XA_RECOVER -> response.accept(branches.recover(request.caller()));
            case DISCONNECT -> {
                connections.disconnect(connection);
                response.accept(new JmsFields());
            }
            default -> {
                if (fields.has(JmsField.SEQUENCE)) {
                    outcomes.runOnce(
                            connection,
                            fields.get(JmsField.SEQUENCE),
                            () -> update(connection, request));
                } else {
                    update(connection, request);
                }
                response.accept(resultOf(connection, request));
            }
        }
    }

    private JmsFields resultOf(ClientConnection connection, JmsRequest request) {
        JmsFields result = new JmsFields();
        if (request.operation() == JmsOperation.HEARTBEAT) {
            early.countOf(connection).ifPresent(count -> result.with(JmsField.ACKNOWLEDGED, count));
        } else if (request.fields().is(JmsField.CREDIT)
                && credits.grant(connection, request.fields())) {
            result.with(JmsField.CREDIT, true);
        }
        return result;
    }

    private void update(ClientConnection connection, JmsRequest request) {
        Caller caller = request.caller();
        JmsFields fields = request.fields();
        switch (request.operation()) {
            case HEARTBEAT -> {}
            case SET_CLIENT_ID ->
                    connections.setClientId(connection, fields.get(JmsField.CLIENT_ID));
            case CREATE_DESTINATION -> create(connection, caller, fields.get(JmsField.DESTINATION));
            case DELETE_DESTINATION ->
                    temporaries.delete(connection, fields.get(JmsField.DESTINATION));
            case SEND -> {
                outcomes.requireNotBlocked(connection, fields.find(JmsField.AFTER));
                send(connection, caller, fields);
            }
            case WRITE_CHUNK -> uploads.write(connection, caller, fields);
            case OPEN_CONSUMER -> consumers.open(connection, caller, fields);
            case CLOSE_CONSUMER -> {
                consumers.recall(connection, fields);
                consumers.close(connection, fields.get(JmsField.CONSUMER));
            }
            case RECALL -> consumers.recall(connection, fields);
            case ACKNOWLEDGE ->
                    deliveries.acknowledge(
                            connection,
                            fields.get(JmsField.DELIVERY_IDS),
                            fields.is(JmsField.EXPIRED));
            case SETTLE -> settle(connection, fields);
            case CHECK_SEND -> caller.require(Permission.PUB, fields.get(JmsField.DESTINATION));
            case WATCH_TEMPORARIES ->
                    temporaries.watch(request.link(), connection.user, connections.all());
            case COMMIT -> transactions.commit(connection, caller, fields);
            case ROLLBACK -> transactions.rollback(connection, fields);
            case UNSUBSCRIBE -> consumers.unsubscribe(connection, caller, fields);
            case XA_START -> {
                if (!outcomes.isReplayed(connection, fields)) {
                    branches.start(connection, caller, fields);
                }
            }
            case XA_END -> branches.end(connection, caller, fields);
            case XA_PREPARE -> branches.prepare(connection, caller, fields);
            case XA_COMMIT ->
                    outcomes.runUnlessReplayed(
                            connection, fields, () -> branches.commit(caller, fields));
            case XA_ROLLBACK -> branches.rollback(caller, fields);
            case XA_FORGET -> branches.forget(caller, fields);
            default ->
                    throw JmsError.UNSUPPORTED.exception(
                            request.operation() + " is not a client request");
        }
    }

    private void send(ClientConnection connection, Caller caller, JmsFields request) {
        try {
            outcomes.runUnlessReplayed(
                    connection, request, () -> transactions.send(connection, caller, request));
        } catch (WireException e) {
            if (request.is(JmsField.BATCH)) {
                throw JmsError.BLOCKED.exception("A batch was refused. " + e.getMessage());
            }
            throw SendCredits.waitsForRoom(request) && e.responseCode() == JmsError.FULL.code()
                    ? JmsError.BLOCKED.exception(String.valueOf(e.getMessage()))
                    : e;
        }
    }

    private void settle(ClientConnection connection, JmsFields request) {
        String name = request.get(JmsField.NAME);
        JmsOutcome outcome =
                Arrays.stream(JmsOutcome.values())
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow(
                                () -> JmsError.INVALID_REQUEST.exception("The outcome is unknown"));
        String reason = request.get(JmsField.REASON, "");
        if (reason.length() > JmsProtocol.REASON_CHARS_MAX) {
            throw JmsError.INVALID_REQUEST.exception(
                    "A reason must have at most " + JmsProtocol.REASON_CHARS_MAX + " characters");
        }
        deliveries.settle(connection, request.get(JmsField.DELIVERY_IDS), outcome, reason);
    }

    private JmsFields connect(JmsRequest request) {
        boolean isVendorSyntax = request.fields().is(JmsField.VENDOR_SYNTAX);
        ClientConnection connection =
                connections.connect(request.link(), request.caller(), request.fields());
        connection.consumers.values().forEach(QueueConsumer::revokeCredit);
        connection.queueSets.values().forEach(set -> set.credit.revoke());
        deliveries.releaseAfter(
                connection,
                connection.deliveries,
                request.fields().get(JmsField.LAST_DELIVERY, 0L));
        return new JmsFields()
                .with(JmsField.EPOCH, connection.epoch)
                .with(JmsField.VENDOR_SYNTAX, isVendorSyntax ? true : null)
                .with(JmsField.BATCH, true)
                .with(JmsField.NAME, resourceManager);
    }

    private void create(ClientConnection connection, Caller caller, JmsAddress address) {
        if (address.isTemporary()) {
            temporaries.create(connection, address);
        } else if (store.catalog().find(address) == null) {
            caller.require(Permission.PUB, address);
            store.catalog().use(address);
        }
    }

    private Subscription browsedQueue(ClientConnection connection, JmsRequest request) {
        return consumers.readableQueue(
                connection, request.caller(), request.fields().get(JmsField.DESTINATION));
    }

    /** The clients of gateways expect what ActiveMQ shows. */
    private Browser browserOf(ClientConnection connection) {
        return new Browser(
                store,
                connection.holder != 0 ? Browser.Scope.UNACKNOWLEDGED : Browser.Scope.AVAILABLE);
    }

    private JmsFields readChunk(ClientConnection connection, JmsRequest request) {
        Browser browser = browserOf(connection);
        JmsFields fields = request.fields();
        int index = fields.get(JmsField.INDEX);
        if (!fields.has(JmsField.DELIVERY_ID)) {
            return browser.chunk(
                    browser.at(browsedQueue(connection, request), fields.get(JmsField.CURSOR)),
                    index);
        }
        Delivery delivery = connection.deliveries.get(fields.get(JmsField.DELIVERY_ID));
        return browser.chunk(delivery == null ? null : delivery.message(), index);
    }

    private void disconnect(Set<Subscription> subscriptions) {
        connections.evictConsumersOf(subscriptions);
    }

    private final class Resources implements Connections.Resources {
        @Override
        public void releaseSessions(ClientConnection connection, boolean isLost) {
            early.apply(connection);
            releaseEach(
                    connection.queueSets.keySet(), number -> consumers.close(connection, number));
            releaseEach(
                    connection.consumers.keySet(), number -> consumers.close(connection, number));
            releaseEach(
                    connection.transactions.keySet(),
                    number -> transactions.discard(connection, number));
            releaseEach(connection.uploads.keySet(), number -> uploads.discard(connection, number));

            deliveries.releaseAll(connection);
            if (isLost) {
                branches.abortAll(connection);
            }
            consumers.forget(connection);
        }

        @Override
        public void deleteTemporaries(ClientConnection connection) {
            temporaries.deleteAll(connection);
        }

        @Override
        public boolean hasActiveBranch(ClientConnection connection) {
            return branches.hasActive(connection);
        }
    }

    private <T> void releaseEach(Collection<T> resources, Consumer<T> release) {
        for (T resource : List.copyOf(resources)) {
            release.accept(resource);
            store.rows().checkpoint();
        }
    }

    private void load(Rows rows) {
        Map<Long, ClientConnection> byNumber = new HashMap<>();
        Map<Long, Work> works = new HashMap<>();
        rows.forEach(
                Table.CONNECTION.key(),
                row -> {
                    ClientConnection connection = connections.load(row);
                    byNumber.put(connection.number, connection);
                    UserQuota quota = store.catalog().quotaOf(connection.user);
                    store.catalog()
                            .ownedBy(connection.number)
                            .forEach(temporary -> temporary.chargeTo(quota));
                });
        Map<Long, Long> branchConnections = new HashMap<>();
        consumers.load(number -> owner(byNumber, number));
        rows.forEach(Table.UPLOAD.key(), row -> uploads.load(owner(byNumber, row.keyPart(0)), row));
        rows.forEach(
                Table.BRANCH.key(),
                row -> {
                    XaBranch branch = branches.load(row);
                    works.put(branch.work.id, branch.work);
                    branchConnections.put(branch.work.id, branch.connection);
                });
        rows.forEach(
                Table.TRANSACTION.key(),
                row -> {
                    Work work = new Work(row.keyPart(0));
                    works.put(work.id, work);
                    owner(byNumber, row.number()).transactions.put(row.number(), work);
                });
        rows.forEach(
                Table.STAGED.key(),
                row -> transactions.loadStaged(owner(works, row.keyPart(0)), row));
        // A session of another connection may have joined a branch. Gateways number their consumers
        // uniquely.
        Map<Long, ClientConnection> redelivering = new HashMap<>();
        byNumber.values().stream()
                .filter(connection -> connection.redelivers)
                .forEach(connection ->
                        connection
                                .consumers
                                .keySet()
                                .forEach(number -> redelivering.put(number, connection)));
        for (DeliveryRows.Held held : deliveries.load()) {
            long holder = held.holder();
            Delivery delivery = held.delivery();
            deliveries.register(delivery, byNumber.get(holder));
            if (byNumber.containsKey(holder)) {
                consumers.load(delivery, owner(byNumber, holder));
                continue;
            }
            owner(works, holder).acknowledgements.add(delivery);
            ClientConnection origin =
                    redelivering.getOrDefault(
                            delivery.consumer(), byNumber.get(owner(branchConnections, holder)));
            if (origin != null) {
                consumers.loadInBranch(delivery, origin);
            }
        }
    }

    private static <T> T owner(Map<Long, T> owners, long id) {
        return Objects.requireNonNull(owners.get(id), "The owner of a JMS row is missing");
    }
}
