package io.waystation.drill.cluster;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.wire.Credentials;
import io.waystation.wire.net.TlsOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Asks all replicas at once how they are. Any thread. */
final class StatusReader implements AutoCloseable {

    /** A paused node does not answer: nobody should wait long for it. */
    private static final int ANSWER_MS_MAX = 1_000;

    private static final String PREFIX = "waystation.";

    private final Waystation client;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * @param keys file with the keys of a client user who may administer; it can be absent
     */
    StatusReader(String nameServers, Path keys, TlsOptions tls) {
        Optional<Credentials> credentials = credentials(keys);
        client =
                Waystation.connect(
                        ClientOptions.of(nameServers)
                                .tls(tls)
                                .credentials(() -> credentials)
                                .connectTimeoutMs(ANSWER_MS_MAX)
                                .callTimeoutMs(ANSWER_MS_MAX));
    }

    private static Optional<Credentials> credentials(Path keys) {
        try {
            return Files.exists(keys) ? Optional.of(Credentials.read(keys)) : Optional.empty();
        } catch (IOException e) {
            throw new ClusterException("Cannot read " + keys + ": " + e, e);
        }
    }

    ClusterStatus read(ClusterFile cluster) {

        List<CompletableFuture<ReplicaStatus>> asked = new ArrayList<>();
        for (ClusterNode node : cluster.nodes()) {
            List<ClusterPlan.Group> groups = cluster.plan().placement(node.site());
            for (int i = 0; i < groups.size(); i++) {
                if (groups.get(i).nodes().contains(node.name())) {
                    asked.add(ask(node, groups.get(i).name(), brokerAddress(cluster, node, i)));
                }
            }
        }
        List<ReplicaStatus> replicas = asked.stream().map(CompletableFuture::join).toList();
        return new ClusterStatus(
                cluster.nodes().stream().map(node -> status(node, replicas)).toList());
    }

    /** By node; without a digest where a replica does not answer, or still changes. */
    Map<String, String> stateDigests(List<ReplicaStatus> replicas) {
        Map<String, String> digests = new TreeMap<>();
        for (ReplicaStatus replica : replicas) {
            try {
                digests.put(replica.node(), client.admin().stateDigest(replica.broker()));
            } catch (WaystationException noAnswer) {
                digests.put(replica.node(), "");
            }
        }
        return digests;
    }

    private static String brokerAddress(ClusterFile cluster, ClusterNode node, int group) {
        // A node that is alone has one group.
        return node.broker(cluster.plan().strategy().equals(ClusterPlan.SINGLE) ? 0 : group);
    }

    private static NodeStatus status(ClusterNode node, List<ReplicaStatus> all) {
        NodeProcess process = node.process();
        return new NodeStatus(
                node.name(),
                node.state().name().toLowerCase(Locale.ROOT),
                process == null ? 0 : process.pid(),
                node.nameServer(),
                all.stream().filter(replica -> replica.node().equals(node.name())).toList());
    }

    private CompletableFuture<ReplicaStatus> ask(ClusterNode node, String group, String broker) {
        if (node.state() != ProcessState.RUNNING) {
            return CompletableFuture.completedFuture(
                    ReplicaStatus.down(group, node.name(), broker));
        }
        Admin admin = client.admin();
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return read(group, node.name(), broker, admin.brokerRuntime(broker));
                    } catch (WaystationException e) {
                        return ReplicaStatus.down(group, node.name(), broker);
                    }
                },
                threads);
    }

    /** A broker whose group has one replica is its master, and does not speak of roles. */
    private static ReplicaStatus read(
            String group, String node, String broker, Map<String, String> facts) {
        boolean active = Boolean.parseBoolean(facts.get("brokerActive"));
        String role = facts.getOrDefault(PREFIX + "role", active ? ReplicaStatus.MASTER : "slave");
        String inSync = facts.getOrDefault(PREFIX + "inSync", active ? node : "");
        return new ReplicaStatus(
                group,
                node,
                broker,
                role.toLowerCase(Locale.ROOT),
                number(facts, PREFIX + "term", active ? 1 : 0),
                Stream.of(inSync.split("[,;+ ]+", -1)).filter(name -> !name.isEmpty()).toList(),
                number(facts, PREFIX + "committed", number(facts, "commitLogMaxOffset", 0)));
    }

    private static long number(Map<String, String> facts, String name, long ifAbsent) {
        String text = facts.get(name);
        return text == null ? ifAbsent : Long.parseLong(text);
    }

    @Override
    public void close() {
        threads.close();
        client.close();
    }
}
