package io.waystation.bridge.run;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.config.Definitions;
import io.waystation.bridge.config.RemoteBroker;
import io.waystation.bridge.home.HomeLink;
import io.waystation.bridge.run.BridgeRunner.Assignment;
import io.waystation.bridge.transfer.BridgedQueue;
import io.waystation.bridge.transfer.HomeSide;
import io.waystation.bridge.transfer.Moved;
import io.waystation.bridge.transfer.Peers;
import io.waystation.bridge.transfer.Remains;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import javax.jms.Connection;
import javax.jms.JMSException;
import javax.jms.MessageConsumer;
import javax.jms.Session;

/**
 * Runs all bridges while this node is the master of the JMS home group, and none otherwise.
 * Thread-safe.
 */
public final class LocalBridges implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalBridges.class);
    private static final int TASKS_MAX = 16;
    private static final long EMPTY_AFTER_MS = 1_000;

    private final String self;
    private final KeyValueCache store;
    private final HomeMaster home;
    private final VendorClients clients;
    private final BackgroundExecutor assigning = executor("bridge-assignment");
    private final BackgroundExecutor copying = executor("bridge-files");
    private final Map<String, BridgeRunner> runners = new ConcurrentHashMap<>();
    private final Map<String, Moved> moved = new ConcurrentHashMap<>();
    private final Map<String, Peers> peersByBroker = new ConcurrentHashMap<>();
    private final Set<String> deleting = ConcurrentHashMap.newKeySet();
    private boolean isClosed;

    public LocalBridges(String self, KeyValueCache store, HomeMaster home, VendorClients clients) {
        this.self = self;
        this.store = store;
        this.home = home;
        this.clients = clients;
    }

    static BackgroundExecutor executor(String name) {
        return new BackgroundExecutor(
                name, TASKS_MAX, (task, e) -> LOG.error("Task {} failed", task, e));
    }

    public void start() {
        assigning.repeat(Duration.ZERO, Duration.ofMillis(500), () -> ifAvailable(this::assign));
        assigning.repeat(
                Duration.ZERO,
                Duration.ofSeconds(5),
                () -> runners.values().forEach(BridgeRunner::sendHeartbeat));
        copying.repeat(
                Duration.ZERO, Duration.ofSeconds(10), () -> ifAvailable(this::updateClients));
    }

    private static void ifAvailable(Runnable task) {
        try {
            task.run();
        } catch (ManagementException e) {
            // The status and the alarms show the cause.
            LOG.debug("Failed to update the bridges; will retry: {}", e.getMessage());
        }
    }

    private void updateClients() {
        Definitions definitions = Definitions.in(store);
        Set<RemoteBroker> used = new HashSet<>(definitions.brokers());
        runners.values().forEach(each -> used.add(each.assignment.broker()));
        clients.retain(used);
        clients.follow(definitions);
    }

    private void assign() {
        boolean isIdle = Definitions.in(store).bridges().isEmpty() || home.isAtOtherSite();
        HomeMaster.Location master = isIdle ? null : home.find();
        Map<String, Assignment> desired = assignments(master);
        runners.values()
                .removeIf(runner ->
                        (runner.isStopping() || !desired.containsValue(runner.assignment))
                                && runner.stop());
        moved.keySet().retainAll(desired.keySet());
        Set<String> brokers = new HashSet<>();
        desired.values().forEach(each -> brokers.add(each.broker().name()));
        peersByBroker.keySet().retainAll(brokers);
        brokers.forEach(this::peersOf);
        startMissing(master);
    }

    /**
     * Reads the definitions under the lock, so that it never starts a bridge that was just deleted.
     */
    private synchronized void startMissing(HomeMaster.@Nullable Location master) {
        Map<String, Assignment> desired = assignments(master);
        for (Assignment assignment : desired.values()) {
            String name = assignment.bridge().name();
            if (!isClosed
                    && !deleting.contains(name)
                    && !runners.containsKey(name)
                    && oppositesOf(assignment.bridge())
                            .allMatch(each -> desired.containsValue(each.assignment))) {
                Moved count = moved.computeIfAbsent(name, _ -> new Moved());
                Peers peers = peersOf(assignment.broker().name());
                runners.put(name, new BridgeRunner(assignment, home, clients, count, peers));
            }
        }
    }

    /** Returns the bridges of a remote broker, after bringing them up to date. */
    private synchronized Peers peersOf(String broker) {
        Peers peers = peersByBroker.computeIfAbsent(broker, _ -> new Peers());
        peers.update(
                store.features().clusterId().map(ClusterId::value).orElse(""),
                Definitions.in(store).bridges().stream()
                        .filter(each -> each.broker().equals(broker))
                        .toList());
        return peers;
    }

    /** An outbound bridge must announce its messages for as long as its opposite receives them. */
    private Stream<BridgeRunner> oppositesOf(Bridge inbound) {
        return runners.values().stream()
                .filter(each ->
                        inbound.movesInbound() && inbound.isOppositeOf(each.assignment.bridge()));
    }

    private Map<String, Assignment> assignments(HomeMaster.@Nullable Location master) {
        if (master == null || !master.node().equals(self)) {
            return Map.of();
        }
        Definitions all = Definitions.in(store);
        Map<String, Assignment> assignments = new HashMap<>();
        for (Bridge bridge : all.bridges()) {
            if (!bridge.stopped()) {
                Bridge opposite = all.inboundOppositeOf(bridge).orElse(null);
                JmsAddress echoes = opposite == null ? null : opposite.echoQueue();
                assignments.put(
                        bridge.name(),
                        new Assignment(bridge, echoes, all.broker(bridge.broker()), master));
            }
        }
        return assignments;
    }

    List<String> missingFiles(RemoteBroker broker) {
        return clients.missingFiles(broker);
    }

    /**
     * Returns the state of the bridges that run here with the current definition of their broker.
     */
    List<BridgeStatus> statuses() {
        List<RemoteBroker> brokers = Definitions.in(store).brokers();
        return runners.values().stream()
                .filter(each -> !each.isStopping() && brokers.contains(each.assignment.broker()))
                .map(BridgeRunner::status)
                .toList();
    }

    /** Returns the progress of a bridge's queues, or throws if they are unknown. */
    List<BridgedQueue> queues(String name) {
        Bridge bridge = Definitions.in(store).bridge(name);
        BridgeRunner runner = runners.get(name);
        BridgeStatus status =
                runner == null
                        ? BridgeStatus.unmeasured(bridge, BridgeStatus.State.UNKNOWN, Text.EMPTY)
                        : runner.status();
        if (!bridge.hasPattern()) {
            return List.of(
                    new BridgedQueue(
                            bridge.destination(),
                            status.depth(),
                            status.scheduled(),
                            status.moved(),
                            status.problem()));
        }
        return Optional.ofNullable(runner)
                .flatMap(BridgeRunner::queues)
                .orElseThrow(() ->
                        Reason.CONFLICT.because(
                                "BRIDGE_QUEUES_UNKNOWN",
                                "The queues of bridge {0} are unknown. {1}",
                                name,
                                status.problem()));
    }

    /** Connects to a remote broker, and returns the name and version of its client. */
    String test(String broker) {
        store.refreshIfPossible();
        return clients.call(
                Definitions.in(store).broker(broker),
                connection -> {
                    connection.start();
                    connection.createSession(true, Session.SESSION_TRANSACTED).close();
                    return connection.getMetaData().getJMSProviderName()
                            + " "
                            + connection.getMetaData().getProviderVersion();
                });
    }

    /**
     * Stops a bridge and deletes it with its subscription and state. If that is refused, it runs
     * again.
     */
    void delete(String name, boolean isForced) {
        store.refresh();
        Definitions definitions = Definitions.in(store);
        Bridge bridge = definitions.bridge(name);
        if (!markDeleting(name, true)) {
            throw Rejection.TOO_MANY_CHANGES.exception();
        }
        try {
            BridgeRunner runner = runners.get(name);
            boolean hasCaughtUp = !isForced && runner != null && runner.awaitEmptySubscription();
            if (runner != null) {
                runner.stopAndWait();
            }
            dismantle(bridge, definitions.broker(bridge.broker()), isForced, hasCaughtUp);
        } catch (WireException e) {
            throw new ManagementException(Reason.FAILED, HomeMaster.unavailable(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Rejection.SHUTTING_DOWN.exception();
        } finally {
            markDeleting(name, false);
        }
    }

    private synchronized boolean markDeleting(String name, boolean isDeleting) {
        return isDeleting ? deleting.add(name) : deleting.remove(name);
    }

    private void dismantle(
            Bridge bridge, RemoteBroker broker, boolean isForced, boolean hasCaughtUp)
            throws InterruptedException {
        try (HomeLink link = home.connect(home.find(), bridge)) {
            HomeSide side = new HomeSide(bridge, null, link);
            Peers peers = peersOf(broker.name());
            if (isForced) {
                abandonSubscription(bridge, broker);
            } else {
                finish(
                        bridge,
                        broker,
                        side.deletionObstacles(hasCaughtUp),
                        new Remains(side, peers));
            }
            // In this order, because a bridge that ran again without its state could repeat
            // messages.
            Definitions.change(store, all -> all.withoutBridge(bridge.name()));
            moved.remove(bridge.name());
            for (BridgeRunner opposite : oppositesOf(bridge).toList()) {
                opposite.stopAndWait();
            }
            side.delete(
                    Definitions.in(store).bridges().stream()
                            .noneMatch(each -> each.broker().equals(broker.name())));
        }
    }

    /** Throws if anything remains or is unknown, and otherwise ends the remote subscription. */
    private void finish(Bridge bridge, RemoteBroker broker, List<Text> atHome, Remains remains) {
        List<Text> obstacles = new CopyOnWriteArrayList<>(atHome);
        if (!remains.isIrrelevant() && !bridge.movesInbound()) {
            obstacles.addAll(remains.inWaystation());
        } else if (!remains.isIrrelevant()) {
            try {
                clients.call(broker, remote -> finishAt(remote, bridge, remains, obstacles));
            } catch (ManagementException e) {
                obstacles.add(
                        Text.of(
                                "BRIDGE_REMAINS_UNKNOWN",
                                "What remains at {0} is unknown. If it is gone for good, force the"
                                        + " deletion. {1}",
                                broker.name(),
                                e.text()));
            }
        }
        if (!obstacles.isEmpty()) {
            throw new ManagementException(Reason.CONFLICT, Text.join(". ", obstacles));
        }
    }

    private static String finishAt(
            Connection remote, Bridge bridge, Remains remains, List<Text> obstacles)
            throws JMSException {
        if (bridge.movesTopic()) {
            remote.setClientID(bridge.clientId());
        }
        remote.start();
        obstacles.addAll(remains.atRemoteBroker(remote));
        if (!bridge.movesTopic()) {
            return "";
        }
        try (Session session = remote.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageConsumer subscriber =
                    session.createDurableSubscriber(
                            session.createTopic(bridge.remoteDestination()), bridge.clientId());
            if (hasMessage(subscriber, remote)) {
                obstacles.add(HomeSide.unmoved(bridge));
            }
        }
        return obstacles.isEmpty() ? unsubscribe(remote, bridge) : "";
    }

    private void abandonSubscription(Bridge bridge, RemoteBroker broker) {
        // The subscription of a stopped bridge may be in use by the original cluster.
        if (!bridge.movesTopic() || !bridge.movesInbound() || bridge.stopped()) {
            return;
        }
        try {
            clients.call(
                    broker,
                    remote -> {
                        remote.setClientID(bridge.clientId());
                        return unsubscribe(remote, bridge);
                    });
        } catch (ManagementException e) {
            LOG.warn(
                    "Delete the subscription {} at {} yourself: {}",
                    bridge.clientId(),
                    broker.name(),
                    e.getMessage());
        }
    }

    private static String unsubscribe(Connection remote, Bridge bridge) throws JMSException {
        remote.createSession(false, Session.AUTO_ACKNOWLEDGE).unsubscribe(bridge.clientId());
        return "";
    }

    /**
     * JMS cannot measure a subscription, and a timeout alone may mean a slow network. The response
     * to a later request arrives behind any message that is on its way.
     */
    private static boolean hasMessage(MessageConsumer subscriber, Connection connection)
            throws JMSException {
        if (subscriber.receive(EMPTY_AFTER_MS) != null) {
            return true;
        }
        try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            session.createProducer(null).close();
        }
        return subscriber.receive(EMPTY_AFTER_MS) != null || subscriber.receiveNoWait() != null;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        assigning.shutdown();
        copying.shutdown();
        runners.values().forEach(BridgeRunner::stop);
        try {
            for (BridgeRunner runner : runners.values()) {
                runner.stopAndWait();
            }
            clients.retain(Set.of());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
