package io.waystation.benchmark.servers;

import io.waystation.apiclient.ApiClient;
import io.waystation.benchmark.dr.Deployment;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.Waits;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.NodeStatus;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.system.server.Locations;
import io.waystation.wire.body.TopicConfig;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;

/** A standalone node, a cluster or two linked sites, with their shipped settings. */
final class WaystationServers implements Servers {
    private static final Duration SITE_DELAY = Duration.ofMillis(5);
    private static final int READ_AND_WRITE = 6;

    private final Layout layout;
    private final Path tree;
    private final Deployment deployment;
    private final LocalCluster cluster;
    private final String first;
    private final Map<String, Integer> protocolPorts = new HashMap<>();

    WaystationServers(Layout layout, List<String> protocols) {
        this.layout = layout;
        protocols.forEach(protocol -> protocolPorts.put(protocol, FreePorts.allocate(1)));
        tree = layout.otherTree().orElseGet(Locations::installation);
        deployment = new Deployment(plan(layout), SITE_DELAY, tree);
        cluster = deployment.cluster();
        first = cluster.plan().nodeNames().getFirst();
    }

    private static ClusterPlan plan(Layout layout) {
        boolean isStandalone = layout.nodes == 1 && layout.groups == null && !layout.isRaft;
        Map<String, String> settings = new HashMap<>();
        if (layout.nodes == 1 && !isStandalone) {
            settings.put("broker.minInSync", "1");
        }
        if (layout.isAsyncFlush) {
            settings.put("store.flush", "async");
        }
        if (layout.hasTls) {
            settings.put("tls.mode", "enforcing");
        }
        if (layout.link != null) {
            settings.put("dr.mode", layout.link.name().toLowerCase(Locale.ROOT));
        }
        settings.putAll(layout.settings);
        String replication = layout.isRaft ? "raft" : layout.isAsync ? "async" : "sync";
        return new ClusterPlan(
                layout.nodes,
                Objects.requireNonNullElse(layout.groups, 1),
                isStandalone ? ClusterPlan.SINGLE : replication,
                settings,
                layout.link == null ? SiteLayout.ONE : SiteLayout.TWO_AND_WITNESS);
    }

    @Override
    public void start(List<String> topics) throws IOException {
        String flags =
                Files.readString(tree.resolve("etc/jvm.options"))
                        + "\n"
                        + String.join("\n", layout.jvmFlags);
        for (String node : cluster.plan().nodeNames()) {
            Files.writeString(cluster.home(node).resolve("etc/jvm.options"), flags);
        }
        if (!protocolPorts.isEmpty()) {
            installProtocols();
        }
        if (layout.roundTripUs != null) {
            cluster.links(Duration.of(layout.roundTripUs, ChronoUnit.MICROS).dividedBy(2)).heal();
        }
        cluster.start(Waits.LIMIT);
        awaitReplicas();
        if (cluster.plan().groups() > 1) {
            cluster.rebalanceMasters(Waits.LIMIT);
        } else if (!protocolPorts.isEmpty() && layout.nodes > 1) {
            moveMasterToFirst();
        }
        createTopics(topics);
        if (layout.hasAccessControl) {
            enableAccessControl();
        }
    }

    private void installProtocols() throws IOException {
        Path settings = cluster.home(first).resolve("etc/waystation.properties");
        Path plugins = Files.createDirectories(cluster.home(first).resolve("plugins"));
        StringJoiner ports = new StringJoiner(",", "\nprotocol.ports = ", "\n");
        for (Map.Entry<String, Integer> port : protocolPorts.entrySet()) {
            ports.add(port.getKey() + "@" + port.getValue());
            String pattern = "waystation-protocol-" + port.getKey() + "-*";
            try (var jars = Files.newDirectoryStream(tree.resolve("optional-plugins"), pattern)) {
                for (Path jar : jars) {
                    Files.copy(jar, plugins.resolve(jar.getFileName()));
                }
            }
        }
        Files.writeString(settings, Files.readString(settings) + ports);
    }

    /** A plugin's clients connect to the first node, and those of a peer to its master. */
    private void moveMasterToFirst() throws IOException {
        var master =
                cluster.status()
                        .replicas()
                        .filter(replica -> replica.isMaster())
                        .findFirst()
                        .orElseThrow();
        if (!master.node().equals(first)) {
            cluster.handOver(master.group(), first, Waits.LIMIT);
            awaitReplicas();
        }
    }

    /** Waits until each topic is routed to all groups, or a client would load only some of them. */
    private void createTopics(List<String> topics) {
        try (Waystation client =
                Waystation.connect(
                        ClientOptions.of(cluster.nameServers()).tls(cluster.clientTls()))) {
            for (String topic : topics) {
                TopicConfig config = new TopicConfig(topic, QUEUES, QUEUES, READ_AND_WRITE, false);
                Awaitility.await("the route of " + topic)
                        .atMost(Waits.LIMIT)
                        .ignoreExceptions()
                        .until(() -> {
                            client.admin().putTopic(config);
                            return client.admin().topicStats(topic).size()
                                    == QUEUES * cluster.plan().groups();
                        });
            }
        }
    }

    /** Creates the client user that the setup wizard proposes. */
    private void enableAccessControl() throws IOException {
        Path codeFile = cluster.home(first).resolve("data/setup-code");
        String code =
                Awaitility.await()
                        .atMost(Waits.LIMIT)
                        .ignoreExceptions()
                        .until(() -> Files.readString(codeFile).strip(), text -> !text.isEmpty());
        String password = UUID.randomUUID().toString();
        try (ApiClient local = deployment.api(first)) {
            local.post("/set-up", Map.of("code", code, "name", "admin", "password", password));
        }
        try (ApiClient api =
                ApiClient.of(
                        cluster.consoleUrl(first).orElseThrow(), "admin", password, Waits.LIMIT)) {
            api.post(
                    "/client-users",
                    Map.of(
                            "accessKey",
                            Target.USER,
                            "secretKey",
                            Target.SECRET,
                            "topics",
                            Map.of("*", "PUB|SUB"),
                            "groups",
                            Map.of("*", "SUB")));
            api.post("/access-control", Map.of("on", true));
        }
    }

    @Override
    public String address(String protocol) {
        return protocol.isEmpty()
                ? cluster.nameServers()
                : "127.0.0.1:" + protocolPorts.get(protocol);
    }

    @Override
    public @Nullable Path authority() {
        return layout.hasTls ? cluster.home(first).resolve("data/tls/local-trust.pem") : null;
    }

    @Override
    public List<Long> pids() {
        return cluster.status().nodes().stream().map(NodeStatus::pid).toList();
    }

    @Override
    public void awaitReplicas() throws IOException {
        if (layout.link == null) {
            cluster.awaitInSync(Waits.LIMIT);
        } else {
            // A sync group that has lost its mirror continues asynchronously, and looks fast.
            deployment.requireConfiguredMode();
            deployment.awaitCaughtUp();
        }
    }

    @Override
    public void close() {
        deployment.close();
    }
}
