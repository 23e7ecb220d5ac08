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
    private final String protocol;
    private final int protocolPort;

    WaystationServers(Layout layout, String protocol) {
        this.protocol = protocol;
        this.layout = layout;
        protocolPort = protocol.isEmpty() ? 0 : FreePorts.allocate(1);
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
        if (protocolPort != 0) {
            Path settings = cluster.home(first).resolve("etc/waystation.properties");
            Files.writeString(
                    settings,
                    Files.readString(settings)
                            + "\nprotocol.ports = "
                            + protocol
                            + "@"
                            + protocolPort);
            try (var jars =
                    Files.newDirectoryStream(
                            tree.resolve("optional-plugins"),
                            "waystation-protocol-" + protocol + "-*")) {
                for (Path jar : jars) {
                    Files.copy(
                            jar,
                            Files.createDirectories(cluster.home(first).resolve("plugins"))
                                    .resolve(jar.getFileName()));
                }
            }
        }
        if (layout.roundTripUs != null) {
            cluster.links(Duration.of(layout.roundTripUs, ChronoUnit.MICROS).dividedBy(2)).heal();
        }
        cluster.start(Waits.LIMIT);
        awaitReplicas();
        if (cluster.plan().groups() > 1) {
            cluster.rebalanceMasters(Waits.LIMIT);
        }
        createTopics(topics);
        if (layout.hasAccessControl) {
            enableAccessControl();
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
    public String address() {
        return protocolPort == 0 ? cluster.nameServers() : "127.0.0.1:" + protocolPort;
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
