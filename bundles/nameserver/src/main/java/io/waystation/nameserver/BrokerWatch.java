package io.waystation.nameserver;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.route.BrokerRoute;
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
import java.util.function.LongSupplier;

/**
 * Takes brokers of other nodes out of the answers when they are gone. Silence alone is no proof, as
 * it may be this name server that is cut off: a silent broker is asked on its own port, and goes at
 * once when nobody listens there, stays when it answers, and when nothing comes twice in a row goes
 * only if most of the name servers are in sight. It is back with its next word.
 *
 * <p>Thread-safe; does not block.
 */
final class BrokerWatch {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerWatch.class);
    private static final long SILENCE_NS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final int PROBE_TIMEOUT_MS = 1_000;

    /** In a row: a machine may stand still for as long as one lasts. */
    private static final int SILENT_PROBES_MAX = 2;

    private final RouteTable table;
    private final RemotingClient client;
    private final LongSupplier clockNs;
    private final Map<Replica, Watched> watched = new HashMap<>();
    private boolean isCutOff;

    private record Replica(GroupName group, NodeId node) {}

    private static final class Watched {
        private BrokerRoute route;
        private long heardNs;
        private boolean isSuspect;
        private boolean isAsked;
        private long askedNs;
        private int silentProbes;

        Watched(BrokerRoute route) {
            this.route = route;
        }
    }

    private enum Finding {
        ANSWERS,
        NOBODY_LISTENS,
        SILENT
    }

    /**
     * @param clockNs monotonic
     */
    BrokerWatch(RouteTable table, RemotingClient client, LongSupplier clockNs) {
        this.table = table;
        this.client = client;
        this.clockNs = clockNs;
    }

    /** A broker has published itself, again or for the first time. */
    synchronized void heard(BrokerRoute route) {
        Watched broker =
                watched.computeIfAbsent(
                        new Replica(route.group(), route.node()), key -> new Watched(route));
        broker.route = route;
        broker.heardNs = clockNs.getAsLong();
        broker.isSuspect = false;
    }

    /** A broker has said that it stops. */
    synchronized void gone(BrokerRoute route) {
        watched.remove(new Replica(route.group(), route.node()));
    }

    /** A node has left the other name servers: its brokers are looked at now. */
    void suspect(NodeId node) {
        synchronized (this) {
            watched.forEach((replica, broker) -> broker.isSuspect |= replica.node().equals(node));
        }
        askSilent();
    }

    /**
     * Looks at brokers that have been silent for too long; to be called every second.
     *
     * @param isCutOffNow whether half of the name servers or more are out of sight
     */
    void look(boolean isCutOffNow) {
        synchronized (this) {
            isCutOff = isCutOffNow;
        }
        askSilent();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // its failures are findings, too
    private void askSilent() {
        for (Watched broker : takeSilent()) {
            ask(broker.route.address()).thenAccept(finding -> conclude(broker, finding));
        }
    }

    private synchronized List<Watched> takeSilent() {
        long now = clockNs.getAsLong();
        List<Watched> silent = new ArrayList<>();
        for (Watched broker : watched.values()) {
            boolean isSilent = broker.isSuspect || now - broker.heardNs > SILENCE_NS_MAX;
            if (isSilent && !broker.isAsked) {
                broker.isAsked = true;
                broker.askedNs = now;
                silent.add(broker);
            }
        }
        return silent;
    }

    private CompletableFuture<Finding> ask(String address) {
        InetSocketAddress parsed = Addresses.parse(address);
        // Its host is looked up here, not on the threads that answer clients.
        InetSocketAddress at = new InetSocketAddress(parsed.getHostString(), parsed.getPort());
        return client.connect(at, PROBE_TIMEOUT_MS)
                .thenCompose(BrokerWatch::askAnything)
                .handle((answer, failure) -> finding(failure));
    }

    /** What it answers does not matter. */
    private static CompletableFuture<Boolean> askAnything(RemotingChannel channel) {
        return channel.call(
                        RemotingCommand.request(RequestCode.GET_BROKER_CONFIG), PROBE_TIMEOUT_MS)
                .handle(
                        (answer, failure) -> {
                            channel.close();
                            if (failure != null) {
                                throw new CompletionException(failure);
                            }
                            answer.release();
                            return true;
                        });
    }

    private static Finding finding(@Nullable Throwable failure) {
        if (failure == null) {
            return Finding.ANSWERS;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    && String.valueOf(cause.getMessage()).contains("refused")) {
                return Finding.NOBODY_LISTENS;
            }
        }
        return Finding.SILENT;
    }

    private synchronized void conclude(Watched broker, Finding finding) {
        BrokerRoute route = broker.route;
        Replica replica = new Replica(route.group(), route.node());
        boolean isHeardSince = broker.heardNs - broker.askedNs > 0;
        boolean isSilent = finding == Finding.SILENT && !isHeardSince;
        broker.isAsked = false;
        broker.isSuspect &= isSilent;
        broker.silentProbes = isSilent ? broker.silentProbes + 1 : 0;
        boolean isGone =
                finding == Finding.NOBODY_LISTENS
                        || (broker.silentProbes >= SILENT_PROBES_MAX && !isCutOff);
        if (watched.get(replica) == broker && !isHeardSince && isGone) {
            watched.remove(replica);
            table.withdraw(route.group(), route.node(), route.term());
            LOG.warn(
                    "Removed group {} on node {} from the routes: {} at {}",
                    route.group().value(),
                    route.node().value(),
                    finding == Finding.NOBODY_LISTENS ? "nobody listens" : "no answer",
                    route.address());
        }
    }
}
