package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.BorrowedTls;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.embedded.Partitions;
import io.waystation.spi.site.SiteConfiguration;
import io.waystation.spi.site.SiteConfigurations;
import io.waystation.wire.ResponseCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Unpaired in-process nodes, which tests pair and change through the management API. The first
 * letter of a node's name is its site; {@code v} and {@code w} are witnesses.
 */
public final class SiteNodes implements AutoCloseable {
    private static final AtomicInteger INSTANCES = new AtomicInteger();
    private static final int BROKER = 0;
    private static final int TRANSPORT = 4;
    private static final int LINK = 5;

    private final Path directory;

    /** Keeps node ids unique in the process, as SOFAJRaft requires. */
    private final String idSuffix = "-s" + INSTANCES.incrementAndGet();

    private final Partitions partitions = new Partitions();
    private final Map<Character, LocalNameServer> routes = new HashMap<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, EmbeddedNode> nodes = new ConcurrentSkipListMap<>();
    private final Map<String, NodeApi> administrators = new HashMap<>();
    private final List<TcpRelay> relays = new CopyOnWriteArrayList<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();

    public SiteNodes(Path directory) {
        this.directory = directory;
    }

    public void startStandalone(String... names) throws Exception {
        for (String name : names) {
            create(name, name.charAt(0) == 'v' ? Map.of("node.roles", "nameserver") : Map.of());
        }
    }

    /** Starts the first node of a cluster, or a later node that joins it. */
    public void startInCluster(String name, String groups) throws Exception {
        startInCluster(name, groups, Map.of());
    }

    public void startInCluster(String name, String groups, Map<String, String> own)
            throws Exception {
        String first = name.charAt(0) + "1";
        Map<String, String> settings = new HashMap<>(own);
        settings.put("nameserver.list", routesOf(name).endpoint());
        settings.put("cluster.secret", "secret-of-site-" + name.charAt(0));
        settings.put("broker.strategy", "sync");
        settings.put("broker.minInSync", "1");
        settings.put("controller.voters", id(first));
        settings.put(
                "broker.groups",
                Stream.of(groups.split(","))
                        .map(group -> group + "@" + id(first))
                        .collect(Collectors.joining(",")));
        settings.put(
                "cluster.nodes",
                Stream.of(first, name)
                        .distinct()
                        .map(each -> id(each) + "@" + address(each, TRANSPORT))
                        .collect(Collectors.joining(",")));
        create(name, settings);
        await(
                "the topology",
                () ->
                        api(name)
                                .get("/topology")
                                .path("nodes")
                                .findValuesAsText("id")
                                .contains(id(name)));
    }

    private void create(String name, Map<String, String> own) throws Exception {
        String nameServer = routesOf(name).endpoint();
        Map<String, String> settings = new HashMap<>(own);
        settings.put("node.id", id(name));
        settings.put("broker.group", "g1");
        settings.put("broker.vipChannel", "false");
        settings.put("nameserver.port", nameServer.substring(nameServer.indexOf(':') + 1));
        settings.put("broker.port", Integer.toString(port(name, BROKER)));
        settings.put("transport.port", Integer.toString(port(name, TRANSPORT)));
        settings.put("dr.port", Integer.toString(port(name, LINK)));
        settings.put("store.segment.bytes", "1MB");
        settings.put("store.state.bytesMax", "64MB");
        settings.put("store.tail.bytes", "4MB");
        settings.put("store.journal.firstFileBytes", "65536");
        settings.put("store.journal.fileBytes", "262144");
        nodes.put(
                name,
                new EmbeddedNode(
                        directory.resolve(name),
                        settings,
                        routesOf(name),
                        partitions,
                        line -> log.add(name + " " + line)));
        start(name);
    }

    public LocalNameServer routesOf(String name) {
        return routes.computeIfAbsent(
                name.charAt(0),
                site -> new LocalNameServer(new BorrowedTls(() -> runningAt(site))));
    }

    private Stream<EmbeddedNode> runningAt(char site) {
        return nodes.entrySet().stream()
                .filter(each -> each.getKey().charAt(0) == site)
                .map(Map.Entry::getValue)
                .filter(EmbeddedNode::isRunning);
    }

    public void start(String name) throws Exception {
        administrators.remove(name);
        assertEquals(Optional.empty(), node(name).start(Duration.ZERO));
    }

    public String id(String name) {
        return name + idSuffix;
    }

    public EmbeddedNode node(String name) {
        return nodes.get(name);
    }

    public NodeApi api(String name) {
        return node(name).api();
    }

    /** Returns a client for the site's first administrator, whom the first call creates. */
    public NodeApi administrator(String name) throws IOException {
        if (!administrators.containsKey(name)) {
            administrators.put(
                    name,
                    api(name)
                            .setUp(
                                    Files.readString(node(name).data().resolve("setup-code"))
                                            .strip()));
        }
        return administrators.get(name);
    }

    private int port(String name, int offset) {
        return ports.computeIfAbsent(name, _ -> FreePorts.allocate(LINK + 1)) + offset;
    }

    private String address(String name, int offset) {
        return "127.0.0.1:" + port(name, offset);
    }

    String brokerAddress(String name) {
        return address(name, BROKER);
    }

    String linkAddress(String name) {
        return address(name, LINK);
    }

    /** Starts a pairing at node a1, and returns its token. */
    String invite(Map<String, String> fields) throws IOException {
        Map<String, String> body = new HashMap<>(Map.of("site", "a", "mirror", "b"));
        body.putAll(fields);
        return administrator("a1").post("/dr/pair", body).path("token").asText();
    }

    JsonNode join(String name, String token) throws IOException {
        return administrator(name)
                .post("/dr/join", Map.of("token", token, "asWitness", name.charAt(0) >= 'v'));
    }

    /** Pairs a1 and b1, and lets them reach each other through relays. */
    public void pair(Map<String, String> fields, String... witness) throws Exception {
        Map<String, String> body = new HashMap<>(fields);
        Stream.of(witness).forEach(name -> body.put("witness", linkAddress(name)));
        String token = invite(body);
        // Adding a witness takes a lease period.
        JsonNode unused = set("a1", "leaseMs", "3s");
        JsonNode unusedMirror = join("b1", token);
        for (String name : witness) {
            JsonNode unusedWitness = join(name, token);
        }
        awaitComplete();
        // A busy machine must not make a lease expire.
        JsonNode unusedLease = set("a1", "leaseMs", "10s");
        relay("a1", "b1");
        relay("b1", "a1");
        awaitComplete();
    }

    private void relay(String from, String to) throws Exception {
        TcpRelay relay = new TcpRelay(port(to, LINK));
        relays.add(relay);
        SiteConfigurations sites = node(from).sites();
        await(
                "the relay",
                () -> {
                    SiteConfiguration old = sites.refresh();
                    String nodes =
                            old.text(SiteConfiguration.NODES)
                                    .replace(linkAddress(to), "127.0.0.1:" + relay.port());
                    return sites.replace(old.with(SiteConfiguration.NODES, nodes)).isPaired();
                });
    }

    /** Cuts the link between the sites. Both still reach the witness. */
    void cut() {
        for (TcpRelay relay : relays) {
            Stream.of(TcpRelay.Direction.values()).forEach(relay::hold);
            relay.reset();
        }
    }

    void heal() {
        for (TcpRelay relay : relays) {
            relay.reset();
            relay.release();
        }
    }

    JsonNode set(String name, String key, String value) {
        return api(name).post("/dr/settings", Map.of("values", Map.of(key, value)));
    }

    JsonNode overview(String name) {
        return api(name).get("/dr/settings");
    }

    SiteConfiguration configuration(String name) {
        return node(name).sites().current();
    }

    /** Waits until both sites report a complete pairing, and no change is in progress. */
    public void awaitComplete() throws Exception {
        for (String name : List.of("a1", "b1")) {
            await(
                    "mirroring at " + name,
                    () -> {
                        JsonNode progress = api(name).get("/dr/progress");
                        if (!progress.path("complete").asBoolean()) {
                            throw new IllegalStateException(progress.toString());
                        }
                        return overview(name).path("waitingFor").asText().isEmpty();
                    });
        }
    }

    /** Sends a message to the node's first group, and returns whether it was acknowledged. */
    boolean accepts(String name) throws Exception {
        return accepts(name, 0);
    }

    boolean accepts(String name, int groupIndex) throws Exception {
        try (RawClient client = new RawClient(address(name, BROKER + groupIndex), 10_000)) {
            return client.send("T", "body").code() == ResponseCode.SUCCESS;
        }
    }

    public static void assertRefused(String expected, Callable<?> request) {
        String message = assertThrows(NodeApi.Refused.class, request::call).getMessage();
        assertTrue(message.contains(expected), message);
    }

    /** Waits for a condition. An unchecked exception counts as false, and is shown on timeout. */
    public void await(String description, Callable<Boolean> condition) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        String last = "";
        while (System.nanoTime() - deadlineNs < 0) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (RuntimeException e) {
                last = e.toString();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
        throw new AssertionError(
                "Timed out waiting for "
                        + description
                        + " "
                        + last
                        + "\n"
                        + String.join("\n", log));
    }

    @Override
    public void close() throws IOException {
        nodes.values().forEach(EmbeddedNode::isolate);
        for (TcpRelay relay : relays) {
            relay.close();
        }
        try {
            for (EmbeddedNode node : nodes.values()) {
                node.stop();
            }
        } catch (Exception e) {
            throw new IOException("Failed to stop a node", e);
        } finally {
            routes.values().forEach(LocalNameServer::close);
        }
    }
}
