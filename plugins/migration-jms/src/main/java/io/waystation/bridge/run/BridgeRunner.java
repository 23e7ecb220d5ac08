package io.waystation.bridge.run;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.config.RemoteBroker;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.home.HomeLink;
import io.waystation.bridge.run.BridgeStatus.State;
import io.waystation.bridge.transfer.BridgedQueue;
import io.waystation.bridge.transfer.History;
import io.waystation.bridge.transfer.HomeSide;
import io.waystation.bridge.transfer.Moved;
import io.waystation.bridge.transfer.Peers;
import io.waystation.bridge.transfer.Transfer;
import io.waystation.bridge.vendor.VendorClient;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.management.ManagementException;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.jms.Connection;
import javax.jms.JMSException;

/**
 * Keeps one version of a bridge connected, on a thread of its own, and measures it. Thread-safe.
 */
final class BridgeRunner {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeRunner.class);
    private static final Duration FIRST_MEASUREMENT = Duration.ofMillis(200);
    private static final Duration MEASUREMENT_INTERVAL = Duration.ofSeconds(3);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(12);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CATCH_UP_INTERVAL = Duration.ofMillis(10);
    private static final long SILENCE_NS_MAX = TimeUnit.SECONDS.toNanos(20);
    private static final long RETRY_MS_MIN = 500;
    private static final long RETRY_MS_MAX = 5_000;

    /**
     * Everything whose change restarts a bridge.
     *
     * @param echoes the echo queue of the inbound bridge that receives what this one publishes
     */
    record Assignment(
            Bridge bridge,
            @Nullable JmsAddress echoes,
            RemoteBroker broker,
            HomeMaster.Location master) {}

    final Assignment assignment;

    private final Bridge bridge;
    private final HomeMaster home;
    private final VendorClients clients;
    private final Moved moved;
    private final History history;
    private final Thread thread;
    private final AtomicBoolean isStopping = new AtomicBoolean();

    private volatile @Nullable HomeLink link;
    private volatile @Nullable HomeSide connectedSide;
    private volatile @Nullable Transfer connectedTransfer;
    private volatile BridgeStatus observed;
    private volatile long observedNs = System.nanoTime();
    private volatile long stoppingNs;

    // Confined to the thread.
    private long retryMs = RETRY_MS_MIN;
    private long backlog = -1;
    private long scheduled = -1;
    private long setAside = -1;

    /** Starts the bridge, and continues the given count of moved messages. */
    BridgeRunner(
            Assignment assignment,
            HomeMaster home,
            VendorClients clients,
            Moved moved,
            Peers peers) {
        this.assignment = assignment;
        this.home = home;
        this.clients = clients;
        this.moved = moved;
        history = new History(moved, peers);
        bridge = assignment.bridge;
        observed =
                new BridgeStatus(
                        bridge,
                        State.STARTING,
                        assignment.master.node(),
                        -1,
                        -1,
                        -1,
                        0,
                        moved.total(),
                        -1,
                        Text.EMPTY);
        thread = Thread.ofPlatform().daemon().name("bridge-" + bridge.name()).unstarted(this::run);
        thread.start();
    }

    BridgeStatus status() {
        BridgeStatus last = observed;
        // A client that reconnects by itself blocks instead of failing.
        return System.nanoTime() - observedNs < SILENCE_NS_MAX || last.state() == State.FAILED
                ? last
                : new BridgeStatus(
                        bridge,
                        State.FAILED,
                        last.node(),
                        -1,
                        -1,
                        -1,
                        0,
                        moved.total(),
                        last.setAside(),
                        VendorErrors.unresponsive(bridge.broker()));
    }

    /** Returns the queues of its pattern, or nothing if they are unknown. */
    Optional<List<BridgedQueue>> queues() {
        Transfer transfer = connectedTransfer;
        return transfer == null ? Optional.empty() : transfer.queues();
    }

    /** Keeps the connection to Waystation alive while the thread waits for the remote broker. */
    void sendHeartbeat() {
        HomeLink open = link;
        if (open != null) {
            open.post(JmsOperation.HEARTBEAT, new JmsFields());
        }
    }

    /**
     * Begins to stop, and returns whether a successor may start. A thread that hangs in the
     * vendor's client is abandoned; without its link it can acknowledge nothing that is not stored.
     */
    boolean stop() {
        if (!isStopping.get()) {
            stoppingNs = System.nanoTime();
        }
        if (isStopping.compareAndSet(false, true)) {
            thread.interrupt();
        }
        if (thread.isAlive() && System.nanoTime() - stoppingNs < STOP_TIMEOUT.toNanos()) {
            return false;
        }
        HomeLink open = link;
        if (open != null) {
            open.close();
        }
        return true;
    }

    /**
     * Waits until the outbound bridge of a topic has moved every message, and returns whether it
     * has. While publishers run, that lasts only for a moment, and never once the bridge has
     * stopped.
     */
    boolean awaitEmptySubscription() throws InterruptedException {
        HomeSide side = connectedSide;
        if (side == null || !bridge.movesTopic() || bridge.movesInbound() || bridge.paused()) {
            return false;
        }
        long deadlineNs = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
        try {
            while (!side.isSubscriptionDrained()) {
                if (System.nanoTime() - deadlineNs >= 0) {
                    return false;
                }
                Thread.sleep(CATCH_UP_INTERVAL);
            }
            return true;
        } catch (WireException disconnected) {
            return false;
        }
    }

    boolean isStopping() {
        return isStopping.get();
    }

    void stopAndWait() throws InterruptedException {
        while (!stop()) {
            thread.join(RETRY_MS_MIN);
        }
    }

    private void run() {
        while (!isStopping.get()) {
            try {
                connect();
            } catch (Exception | Error e) {
                // Nothing that a vendor's code throws may end the node.
                reportFailure(e);
            }
            try {
                Thread.sleep(isStopping.get() ? 0 : retryMs);
            } catch (InterruptedException e) {
                LOG.debug("Bridge {} was interrupted", bridge.name());
            }
            retryMs = Math.min(2 * retryMs, RETRY_MS_MAX);
        }
    }

    /**
     * Connects to Waystation first, so that only a master that can write touches the remote broker.
     */
    private void connect() throws JMSException, InterruptedException {
        backlog = -1;
        scheduled = -1;
        try (HomeLink opened = home.connect(assignment.master, bridge)) {
            link = opened;
            HomeSide side = new HomeSide(bridge, assignment.echoes, opened);
            side.prepare();
            connectedSide = side;
            measure(side);
            VendorClient client = clients.of(assignment.broker);
            Connection remote = client.connect();
            try (Transfer transfer = new Transfer(side, remote, client.conversion(), history)) {
                connectedTransfer = transfer;
                supervise(transfer, side);
            } finally {
                connectedTransfer = null;
                close(remote);
            }
        } finally {
            connectedSide = null;
            link = null;
        }
    }

    private void supervise(Transfer transfer, HomeSide side)
            throws JMSException, InterruptedException {
        try {
            transfer.start();
            Optional<Throwable> failure = transfer.awaitFailure(FIRST_MEASUREMENT);
            while (failure.isEmpty() && !isStopping.get()) {
                transfer.checkConnection();
                measure(side);
                Text obstacle = transfer.obstacle();
                State working = bridge.paused() ? State.PAUSED : State.RUNNING;
                scheduled = bridge.movesInbound() ? transfer.remoteJobs() : scheduled;
                // A pattern whose queues are not listed yet has neither succeeded nor failed.
                boolean isListing = bridge.hasPattern() && queues().isEmpty() && obstacle.isEmpty();
                if (!isListing) {
                    report(
                            obstacle.isEmpty() ? working : State.BLOCKED,
                            bridge.movesInbound() ? transfer.remoteBacklog() : backlog,
                            obstacle.isEmpty() ? transfer.notice() : obstacle);
                }
                failure =
                        transfer.awaitFailure(isListing ? FIRST_MEASUREMENT : MEASUREMENT_INTERVAL);
                retryMs = failure.isEmpty() ? RETRY_MS_MIN : retryMs;
                if (transfer.hasEnded()) {
                    break;
                }
            }
            failure.ifPresent(this::reportFailure);
        } finally {
            // The interrupt that stops this thread must not cut the lanes' last batches short.
            boolean _ = Thread.interrupted();
        }
    }

    private void measure(HomeSide side) {
        HomeDestinations.Backlog waiting = bridge.movesInbound() ? null : side.backlog();
        backlog = waiting == null ? -1 : waiting.depth();
        scheduled = waiting == null ? -1 : waiting.scheduled();
        setAside = side.setAside();
        // It remembers an empty destination, which a later deletion may never find.
        long _ = side.possibleRequests();
    }

    private void close(Connection remote) throws InterruptedException {
        Runnable closing =
                () -> {
                    try {
                        remote.close();
                    } catch (JMSException e) {
                        LOG.debug(
                                "Failed to close the connection of bridge {}: {}",
                                bridge.name(),
                                VendorErrors.summary(e));
                    }
                };
        Thread closer =
                Thread.ofPlatform().daemon().name(thread.getName() + "-close").start(closing);
        closer.join(CLOSE_TIMEOUT);
    }

    private void reportFailure(Throwable failure) {
        if (!isStopping.get()) {
            report(
                    State.FAILED,
                    backlog,
                    switch (failure) {
                        case ManagementException explained -> explained.text();
                        case WireException _ -> HomeMaster.unavailable(failure);
                        default -> VendorErrors.explain(bridge.broker(), failure);
                    });
        }
    }

    private void report(State state, long depth, Text problem) {
        BridgeStatus last = observed;
        if (state != last.state() || !problem.code().equals(last.problem().code())) {
            if (problem.isEmpty()) {
                LOG.info("Bridge {} is {}", bridge.name(), state);
            } else {
                LOG.warn("Bridge {} is {}: {}", bridge.name(), state, problem);
            }
        }
        long nowNs = System.nanoTime();
        long count = moved.total();
        double rate = Math.round((count - last.moved()) * 1e10 / (nowNs - observedNs)) / 10.0;
        long queues = bridge.hasPattern() ? queues().map(List::size).orElse(-1) : 1;
        observed =
                new BridgeStatus(
                        bridge,
                        state,
                        last.node(),
                        depth,
                        scheduled,
                        queues,
                        rate,
                        count,
                        setAside,
                        problem);
        observedNs = nowNs;
    }
}
