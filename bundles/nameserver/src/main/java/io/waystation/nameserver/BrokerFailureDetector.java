package io.waystation.nameserver;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Detects failed brokers on other nodes and removes them from the routes. Missed heartbeats do not
 * prove a failure, because this name server may itself be partitioned. The detector therefore
 * probes the broker's own port:
 *
 * <ul>
 *   <li>If the broker responds, it is kept.
 *   <li>If the connection is refused, the broker is removed immediately.
 *   <li>If two consecutive probes get no response, the broker is removed, but only if a majority of
 *       the name servers is reachable and the failure detection time has passed.
 * </ul>
 *
 * <p>A removed broker is added again on its next heartbeat. Thread-safe; does not block.
 */
final class BrokerFailureDetector {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerFailureDetector.class);
    private static final long HEARTBEAT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int PROBE_TIMEOUT_MS = 1_000;

    /**
     * The number of consecutive unanswered probes after which a broker is removed. A single probe
     * is not enough, because a machine can pause for that long.
     */
    private static final int UNANSWERED_PROBES_MAX = 2;

    private final RouteTable table;
    private final RemotingClient client;
    private final LongSupplier clockNs;
    private final Map<Replica, MonitoredBroker> monitored = new HashMap<>();
    private boolean isPartitioned;
    private IntSupplier failureDetectionMs = () -> 0;

    private record Replica(GroupName group, NodeId node) {}

    private static final class MonitoredBroker {
        private BrokerRoute route;
        private long lastHeartbeatNs;
        private boolean isSuspect;
        private boolean isProbing;
        private long probeStartNs;
        private int unansweredProbes;

        MonitoredBroker(BrokerRoute route) {
            this.route = route;
        }
    }

    private enum ProbeResult {
        RESPONDED,
        CONNECTION_REFUSED,
        NO_RESPONSE
    }

    /**
     * Creates a detector.
     *
     * @param clockNs a monotonic clock
     */
    BrokerFailureDetector(RouteTable table, RemotingClient client, LongSupplier clockNs) {
        this.table = table;
        this.client = client;
        this.clockNs = clockNs;
    }

    /** Sets the source of the time for which a silent broker must stay in the routes. */
    synchronized void tolerateSilence(IntSupplier timeMs) {
        failureDetectionMs = timeMs;
    }

    /** Records a heartbeat or the first registration of a broker. */
    synchronized void onHeartbeat(BrokerRoute route) {
        MonitoredBroker broker =
                monitored.computeIfAbsent(
                        new Replica(route.group(), route.node()),
                        key -> new MonitoredBroker(route));
        broker.route = route;
        broker.lastHeartbeatNs = clockNs.getAsLong();
        broker.isSuspect = false;
    }

    /** Stops monitoring a broker that has announced its shutdown. */
    synchronized void onShutdown(BrokerRoute route) {
        monitored.remove(new Replica(route.group(), route.node()));
    }

    /**
     * Probes the brokers of a node immediately, because the node has left the name server cluster.
     */
    void suspect(NodeId node) {
        synchronized (this) {
            monitored.forEach((replica, broker) -> broker.isSuspect |= replica.node().equals(node));
        }
        probeOverdue();
    }

    /**
     * Probes the brokers whose heartbeats are overdue. Must be called every second.
     *
     * @param isPartitionedNow whether at least half of the name servers are unreachable
     */
    void poll(boolean isPartitionedNow) {
        synchronized (this) {
            isPartitioned = isPartitionedNow;
        }
        probeOverdue();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The future can be ignored, because a probe
    // never completes exceptionally.
    private void probeOverdue() {
        for (MonitoredBroker broker : selectOverdue()) {
            probe(broker.route.address()).thenAccept(result -> onProbeResult(broker, result));
        }
    }

    private synchronized List<MonitoredBroker> selectOverdue() {
        long now = clockNs.getAsLong();
        List<MonitoredBroker> overdue = new ArrayList<>();
        for (MonitoredBroker broker : monitored.values()) {
            boolean isUnresponsive =
                    broker.isSuspect || now - broker.lastHeartbeatNs > HEARTBEAT_TIMEOUT_NS;
            if (isUnresponsive && !broker.isProbing) {
                broker.isProbing = true;
                broker.probeStartNs = now;
                overdue.add(broker);
            }
        }
        return overdue;
    }

    private CompletableFuture<ProbeResult> probe(String address) {
        InetSocketAddress parsed = Addresses.parse(address);
        // Resolve the host here, so that a DNS lookup cannot block the threads that serve clients.
        InetSocketAddress resolved =
                new InetSocketAddress(parsed.getHostString(), parsed.getPort());
        return client.connect(resolved, PROBE_TIMEOUT_MS)
                .thenCompose(BrokerFailureDetector::ping)
                .handle((response, failure) -> resultOf(failure));
    }

    /** Sends an arbitrary request as a liveness check. Any response counts as success. */
    private static CompletableFuture<Boolean> ping(RemotingChannel channel) {
        return channel.call(
                        RemotingCommand.request(RequestCode.GET_BROKER_CONFIG), PROBE_TIMEOUT_MS)
                .handle((response, failure) -> {
                    channel.close();
                    if (failure != null) {
                        throw new CompletionException(failure);
                    }
                    response.release();
                    return true;
                });
    }

    private static ProbeResult resultOf(@Nullable Throwable failure) {
        if (failure == null) {
            return ProbeResult.RESPONDED;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            // A timeout is a subclass. The message cannot tell them apart: the system translates
            // it.
            if (cause.getClass() == ConnectException.class) {
                return ProbeResult.CONNECTION_REFUSED;
            }
        }
        return ProbeResult.NO_RESPONSE;
    }

    private boolean mayBePaused(MonitoredBroker broker) {
        long silentMs = TimeUnit.NANOSECONDS.toMillis(clockNs.getAsLong() - broker.lastHeartbeatNs);
        return silentMs < RouteExchange.HEARTBEAT_INTERVAL_MS + failureDetectionMs.getAsInt();
    }

    private synchronized void onProbeResult(MonitoredBroker broker, ProbeResult result) {
        BrokerRoute route = broker.route;
        Replica replica = new Replica(route.group(), route.node());
        boolean hasNewHeartbeat = broker.lastHeartbeatNs - broker.probeStartNs > 0;
        boolean isUnresponsive = result == ProbeResult.NO_RESPONSE && !hasNewHeartbeat;
        broker.isProbing = false;
        broker.isSuspect &= isUnresponsive;
        broker.unansweredProbes = isUnresponsive ? broker.unansweredProbes + 1 : 0;
        boolean hasFailed =
                result == ProbeResult.CONNECTION_REFUSED
                        || (broker.unansweredProbes >= UNANSWERED_PROBES_MAX
                                && !isPartitioned
                                && !mayBePaused(broker));
        if (monitored.get(replica) == broker && !hasNewHeartbeat && hasFailed) {
            monitored.remove(replica);
            table.withdraw(route.group(), route.node(), route.term());
            LOG.warn(
                    "Removed group {} on node {} from the routes: {} at {}",
                    route.group().value(),
                    route.node().value(),
                    result == ProbeResult.CONNECTION_REFUSED ? "nobody listens" : "no answer",
                    route.address());
        }
    }
}
