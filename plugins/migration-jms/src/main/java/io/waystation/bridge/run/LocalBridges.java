package io.waystation.bridge.run;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.config.Definitions;
import io.waystation.bridge.config.RemoteBroker;
import io.waystation.bridge.home.HomeLink;
import io.waystation.bridge.run.BridgeRunner.Assignment;
import io.waystation.bridge.transfer.HomeSide;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.state.KeyValueCache;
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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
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
    private final Map<String, AtomicLong> moved = new ConcurrentHashMap<>();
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
                AtomicLong count = moved.computeIfAbsent(name, _ -> new AtomicLong());
                runners.put(name, new BridgeRunner(assignment, home, clients, count));
            }
        }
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
            List<Text> obstacles = isForced ? List.of() : side.deletionObstacles(hasCaughtUp);
            if (!obstacles.isEmpty()) {
                throw new ManagementException(Reason.CONFLICT, Text.join(". ", obstacles));
            }
            // The subscription of a stopped bridge may be in use by the original cluster.
            if (bridge.movesTopic() && bridge.movesInbound() && !bridge.stopped()) {
                try {
                    clients.call(broker, connection -> unsubscribe(connection, bridge, isForced));
                } catch (ManagementException e) {
                    if (!isForced) {
                        throw e;
                    }
                    LOG.warn(
                            "Delete the subscription {} at {} yourself: {}",
                            bridge.clientId(),
                            broker.name(),
                            e.getMessage());
                }
            }
            // In this order, because a bridge that ran again without its state could repeat
            // messages.
            Definitions.change(store, all -> all.withoutBridge(bridge.name()));
            for (BridgeRunner opposite : oppositesOf(bridge).toList()) {
                opposite.stopAndWait();
            }
            side.delete();
        }
    }

    private static String unsubscribe(Connection connection, Bridge bridge, boolean isForced)
            throws JMSException {
        connection.setClientID(bridge.clientId());
        connection.start();
        try (Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageConsumer subscriber =
                    session.createDurableSubscriber(
                            session.createTopic(bridge.remoteDestination()), bridge.clientId());
            if (!isForced && hasMessage(subscriber, connection)) {
                throw new ManagementException(Reason.CONFLICT, HomeSide.unmoved(bridge));
            }
        }
        connection.createSession(false, Session.AUTO_ACKNOWLEDGE).unsubscribe(bridge.clientId());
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
