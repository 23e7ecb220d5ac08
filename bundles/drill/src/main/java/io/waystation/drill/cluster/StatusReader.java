package io.waystation.drill.cluster;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Failure;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.PreviousRelease;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.wire.Credentials;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.net.TlsOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Queries the status of all replicas in parallel, and the routes to them. Thread-safe. */
final class StatusReader implements AutoCloseable {

    private static final long MASTER_ID = 0;

    private final String nameServers;
    private final Supplier<Path> keys;
    private volatile Optional<Credentials> credentials;
    private final Waystation client;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * Creates a reader.
     *
     * @param keys locates a file with the credentials of a client user with admin rights; it need
     *     not exist
     * @param timeout the timeout of connecting, and of each request
     */
    StatusReader(String nameServers, Supplier<Path> keys, TlsOptions tls, Duration timeout) {
        int timeoutMs = Math.toIntExact(timeout.toMillis());
        this.nameServers = nameServers;
        this.keys = keys;
        credentials = read(keys.get());
        client =
                Waystation.connect(
                        ClientOptions.of(nameServers)
                                .tls(tls)
                                .ownBrokersOnly(true)
                                .credentials(this::credentials)
                                .connectTimeoutMs(timeoutMs)
                                .callTimeoutMs(timeoutMs));
    }

    /**
     * Returns the client credentials, loading them as soon as their file exists. The file can
     * appear late: a node restored from a backup already has access control enabled, but creates
     * the file only at its first start.
     */
    private Optional<Credentials> credentials() {
        if (credentials.isEmpty()) {
            credentials = read(keys.get());
        }
        return credentials;
    }

    static Optional<Credentials> read(Path keys) {
        try {
            return Files.exists(keys) ? Optional.of(Credentials.read(keys)) : Optional.empty();
        } catch (IOException e) {
            throw new ClusterException("Cannot read " + keys + ": " + e, e);
        }
    }

    ClusterStatus read(ClusterFile cluster) {

        List<CompletableFuture<ReplicaStatus>> queries = new ArrayList<>();
        for (ClusterNode node : cluster.nodes()) {
            List<ClusterPlan.Group> groups = cluster.initialPlan().placement(node.site());
            for (int i = 0; i < groups.size(); i++) {
                if (node.hosts(groups.get(i))) {
                    queries.add(query(node, groups.get(i).name(), brokerAddress(cluster, node, i)));
                }
            }
        }
        List<ReplicaStatus> replicas = queries.stream().map(CompletableFuture::join).toList();
        return new ClusterStatus(
                cluster.nodes().stream().map(node -> status(node, replicas)).toList());
    }

    /**
     * Returns the state digest of each replica, by node. The digest is empty if the replica does
     * not respond or its state is still changing.
     */
    Map<String, String> stateDigests(List<ReplicaStatus> replicas) {
        Map<String, String> digests = new TreeMap<>();
        for (ReplicaStatus replica : replicas) {
            try {
                digests.put(replica.node(), client.admin().stateDigest(replica.broker()));
            } catch (WaystationException unavailable) {
                digests.put(replica.node(), "");
            }
        }
        return digests;
    }

    /**
     * Describes a group for which the name server would give clients no master, or returns an empty
     * string if there is none.
     */
    String routeProblem(ClusterPlan plan) {
        try {
            Map<String, BrokerData> routes = client.admin().cluster().brokers();
            for (ClusterPlan.Group group : plan.placement()) {
                BrokerData route = routes.get(group.name());
                if (route == null || !route.addresses().containsKey(MASTER_ID)) {
                    return "name server " + nameServers + " knows no master of " + group.name();
                }
            }
            return "";
        } catch (WaystationException e) {
            // Clients also skip a node that runs no name server.
            return e.failure() == Failure.UNAVAILABLE
                    ? ""
                    : "the routes of name server "
                            + nameServers
                            + " are unknown: "
                            + e.getMessage();
        }
    }

    private static String brokerAddress(ClusterFile cluster, ClusterNode node, int group) {
        // A standalone node hosts only one group.
        return node.broker(cluster.plan().strategy().equals(ClusterPlan.SINGLE) ? 0 : group);
    }

    private static NodeStatus status(ClusterNode node, List<ReplicaStatus> all) {
        StartedNode process = node.process();
        return new NodeStatus(
                node.name(),
                node.state().name().toLowerCase(Locale.ROOT),
                process == null ? 0 : process.pid(),
                node.nameServer(),
                all.stream().filter(replica -> replica.node().equals(node.name())).toList());
    }

    private CompletableFuture<ReplicaStatus> query(ClusterNode node, String group, String broker) {
        if (node.state() != ProcessState.RUNNING) {
            return CompletableFuture.completedFuture(
                    ReplicaStatus.down(group, node.name(), broker));
        }
        Admin admin = client.admin();
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        // The table is the form that the nodes of both releases have during an
                        // upgrade.
                        BrokerStatus status = PreviousRelease.status(admin.brokerRuntime(broker));
                        return new ReplicaStatus(
                                group,
                                node.name(),
                                broker,
                                status.role(),
                                status.term().value(),
                                status.inSync(),
                                status.committed());
                    } catch (WaystationException e) {
                        return ReplicaStatus.unknown(group, node.name(), broker);
                    }
                },
                threads);
    }

    @Override
    public void close() {
        threads.close();
        client.close();
    }
}
