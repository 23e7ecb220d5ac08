package io.waystation.simulation.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** The started nodes of one site, with an administrator and the group g1. Not thread-safe. */
public final class EmbeddedCluster extends EmbeddedNodes {
    private static final String TOPIC = "orders";
    private static final String FIRST = "n1";
    private static final String JOINED_GROUPS = GROUP + ",fresh";

    /** The nodes in the order of their creation, which gives them their index. */
    public final List<EmbeddedNode> nodes = new ArrayList<>();

    private final Path directory;
    private @Nullable NodeApi admin;

    /** How the settings files describe the cluster. */
    public enum Shape {
        STANDALONE,
        /** Every file lists all nodes. */
        LISTED,
        /** As the setup wizard writes them: each file knows only the first node and its own. */
        JOINED
    }

    /** Prepares a node's home directory before its first use. */
    public interface HomePreparation {
        void prepare(Path home) throws IOException;
    }

    /** Starts the nodes, waits for a master and creates the administrator. */
    public EmbeddedCluster(Path directory, Shape shape, int count, Map<String, String> settings)
            throws Exception {
        this(directory, shape, count, settings, _ -> {});
    }

    /** Starts the cluster in prepared home directories. */
    public EmbeddedCluster(
            Path directory,
            Shape shape,
            int count,
            Map<String, String> settings,
            HomePreparation homes)
            throws Exception {
        super(directory, SMALL_FILES);
        this.directory = directory;
        List<String> names = IntStream.rangeClosed(1, count).mapToObj(i -> "n" + i).toList();
        for (String name : names) {
            homes.prepare(directory.resolve(id(name)));
            Map<String, String> all =
                    switch (shape) {
                        case STANDALONE -> standaloneSettings(name);
                        case LISTED -> listedSettings(name, names, GROUP);
                        case JOINED -> joinedSettings(name, JOINED_GROUPS);
                    };
            all.putAll(settings);
            add(name, all, network());
        }
        for (EmbeddedNode node : nodes) {
            await(
                    "all nodes to register",
                    () ->
                            shape == Shape.STANDALONE
                                    || node.api().get("/topology").path("nodes").size() == count);
        }
        await("a master", () -> !master().isEmpty());
        admin = createAdministrator(FIRST);
    }

    /**
     * Starts a standalone node that shares only the name server. Its settings must name its group.
     */
    public EmbeddedNode addStandalone(Map<String, String> settings) throws Exception {
        String name = FIRST + "s" + nodes.size();
        Map<String, String> all = standaloneSettings(name);
        all.putAll(settings);
        return add(name, all, new Partitions());
    }

    /** Starts one more node of a cluster of the shape {@link Shape#JOINED}. */
    public EmbeddedNode join() throws Exception {
        String name = FIRST + "j" + nodes.size();
        return add(name, joinedSettings(name, JOINED_GROUPS), network());
    }

    private EmbeddedNode add(String name, Map<String, String> settings, Partitions links)
            throws Exception {
        // Several clusters may share the directory, so a home is named by its node's id.
        nodes.add(create(name, directory.resolve(id(name)), settings, links));
        start(nodes.size() - 1);
        return nodes.getLast();
    }

    public String nameServer() {
        return nameServerOf(FIRST).endpoint();
    }

    public List<String> ids() {
        return nodes.stream().map(node -> node.id().value()).toList();
    }

    public String linkAddress() {
        return linkAddress(FIRST);
    }

    public void start(int node) throws Exception {
        assertEquals(Optional.empty(), nodes.get(node).start(Duration.ZERO));
        if (node == 0) {
            admin = null;
            // The shared name server stands in for the first node's.
            secureNameServers(nodes.getFirst().service(NodeTransport.class).orElseThrow().tls());
        }
    }

    public NodeApi admin() {
        if (admin == null) {
            admin = nodes.getFirst().api().asAdministrator();
        }
        return admin;
    }

    /** Raises the failure detection time, so that a busy machine causes no election. */
    public void detectFailuresSlowly() throws Exception {
        for (EmbeddedNode node : nodes) {
            NodeTransport transport = node.service(NodeTransport.class).orElseThrow();
            await("the join", () -> !transport.features().isJoining());
        }
        JsonNode seen = admin().get("/configuration").path("revision");
        Map<String, String> changes = Map.of("cluster.failureDetectionMs", "5000");
        admin().post("/configuration", Map.of("changes", changes, "seen", seen));
    }

    /** Returns the address of the master of g1, or an empty string. */
    public String master() {
        for (JsonNode replica : nodes.getFirst().api().get("/broker-groups/g1").path("replicas")) {
            if (replica.path("state").asText().equals("MASTER")) {
                return replica.path("address").asText();
            }
        }
        return "";
    }

    /** Waits until a node can become the master of g1, and makes it the master. */
    public void handOverTo(String node) throws Exception {
        NodeApi api = nodes.getFirst().api();
        Callable<Boolean> isMaster =
                () ->
                        api.get("/broker-groups/g1").path("master").asText().equals(node)
                                && !master().isEmpty();
        String path = "/broker-groups/g1/hand-over";
        await(
                "an in-sync replica",
                () ->
                        isMaster.call()
                                || api.get(path, Map.of("to", node)).path("possible").asBoolean());
        if (!isMaster.call()) {
            api.post(path, Map.of("to", node));
        }
        await("the new master", isMaster);
    }

    /** Sends a message once the group accepts it, and returns its offset. */
    public long send(String body) throws Exception {
        long[] offset = {-1};
        await(
                "a send",
                () -> {
                    String master = master();
                    if (!master.isEmpty()) {
                        try (RawClient client = new RawClient(master, 20_000)) {
                            RemotingCommand response = client.send(TOPIC, body);
                            if (response.code() == ResponseCode.SUCCESS) {
                                offset[0] = Long.parseLong(response.requiredText("queueOffset"));
                            }
                        }
                    }
                    return offset[0] >= 0;
                });
        return offset[0];
    }

    /** Waits until the committed messages are exactly the given ones. */
    public void assertMessages(String... bodies) throws Exception {
        try (RawClient client = new RawClient(master(), 20_000)) {
            await("the commit", () -> client.read(TOPIC, 0).size() >= bodies.length);
            assertEquals(List.of(bodies), List.copyOf(client.read(TOPIC, 0).values()));
        }
    }

    @Override
    protected boolean meansNotYet(RuntimeException failure) {
        return failure instanceof NodeApi.Refused;
    }
}
