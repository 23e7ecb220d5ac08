package io.waystation.jmstests.backpressure;

import static io.waystation.system.server.NodeKind.PROCESS;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.waystation.apiclient.ApiClient;
import io.waystation.drill.cluster.NodeStatus;
import io.waystation.jmstests.MetricsScraper;
import io.waystation.jmstests.protocols.StompClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.ProcessCost;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQSslConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Node processes with a small heap, as their clients and their operator see them. Thread-safe. */
final class Nodes implements AutoCloseable {
    static final boolean IS_FULL = Boolean.getBoolean("waystation.full");
    static final int HEAP_MIB = IS_FULL ? 512 : 256;

    private static final String METRIC = "waystation_plugin_protocol_";
    private static Nodes shared;

    final QueuePlugins plugins;
    final ApiClient api;
    private final List<String> names;
    private final AtomicInteger connections = new AtomicInteger();
    private volatile TrustManager[] trust;

    Nodes(QueuePlugins plugins) {
        this.plugins = plugins;
        api = plugins.cluster().administrator();
        // A test may fill the disk, after which no token can be stored.
        MetricsScraper.token(plugins.cluster());
        names = plugins.cluster().cluster().plan().nodeNames();
    }

    /** Returns the node that runs until the JVM ends. If a test has killed it, it is replaced. */
    static synchronized Nodes shared() {
        if (shared == null || !shared.dead().isEmpty()) {
            shared =
                    new Nodes(
                            QueuePlugins.withHeap(
                                            TestCluster.standalone(PROCESS, Map.of()), HEAP_MIB)
                                    .keepUntilExit());
        }
        return shared;
    }

    /** Enforces TLS, which later connections then use. */
    void enforceTls() throws GeneralSecurityException, IOException {
        api.put("/tls/mode", Map.of("mode", "enforcing"));
        byte[] pem = plugins.cluster().command("n1", "tls", "ca").getBytes(UTF_8);
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry(
                "ca",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(pem)));
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        trust = factory.getTrustManagers();
    }

    /** Returns the port of the next node in turn. */
    int port(String protocol) {
        return plugins.port(protocol, names.get(connections.getAndIncrement() % names.size()));
    }

    /**
     * Returns a started connection of ActiveMQ's client or Qpid JMS, with options such as {@code
     * clientID=a}.
     */
    Connection connect(String protocol, String... options) throws Exception {
        String rest =
                "://localhost:"
                        + port(protocol)
                        + Stream.of(options)
                                .map(option -> "jms." + option)
                                .collect(joining("&", options.length == 0 ? "" : "?", ""));
        Connection connection =
                (protocol.equals("amqp") ? qpid(rest) : activeMq(rest)).createConnection();
        connection.start();
        return connection;
    }

    private ConnectionFactory qpid(String rest) throws GeneralSecurityException {
        JmsConnectionFactory factory =
                new JmsConnectionFactory((trust == null ? "amqp" : "amqps") + rest);
        factory.setSslContext(trust == null ? null : tls());
        return factory;
    }

    private ConnectionFactory activeMq(String rest) {
        ActiveMQSslConnectionFactory factory =
                new ActiveMQSslConnectionFactory((trust == null ? "tcp" : "ssl") + rest);
        factory.setKeyAndTrustManagers(null, trust, null);
        return factory;
    }

    /** Returns a connection of ActiveMQ's client that reconnects without a word. */
    Connection connectWithFailover(String options) throws JMSException {
        Connection connection =
                new ActiveMQConnectionFactory(
                                "failover:(tcp://localhost:"
                                        + port("openwire")
                                        + ")?maxReconnectAttempts=10&"
                                        + options)
                        .createConnection();
        connection.start();
        return connection;
    }

    StompClient stomp(String... headers) throws IOException, GeneralSecurityException {
        SocketFactory sockets =
                trust == null ? SocketFactory.getDefault() : tls().getSocketFactory();
        return StompClient.connect(
                sockets.createSocket("localhost", port("stomp")), "1.2", headers);
    }

    private SSLContext tls() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust, null);
        return context;
    }

    void limit(String queue, int messagesMax, int blockTimeoutMs) {
        api.put(
                "/jms/policies/" + queue,
                Map.of("messagesMax", messagesMax, "blockTimeoutMs", blockTimeoutMs));
        api.put("/jms/queues/" + queue, Map.of());
    }

    /** Returns how many messages of a queue are not acknowledged. */
    long depth(String queue) {
        return api.get("/jms/queues/" + queue).required("depth").asLong();
    }

    /** Deletes the policies and the waiting messages of the queues whose names have a prefix. */
    void clear(String prefix) {
        api.get("/jms/policies").findValuesAsText("pattern").stream()
                .filter(pattern -> pattern.startsWith(prefix))
                .forEach(pattern -> api.delete("/jms/policies/" + pattern));
        api.get("/jms/queues")
                .valueStream()
                .filter(queue -> queue.required("depth").asLong() > 0)
                .map(queue -> queue.required("name").asText())
                .filter(queue -> queue.startsWith(prefix))
                .forEach(queue ->
                        api.post(
                                "/jms/queues/" + queue + "/purge",
                                Map.of("permanent", true, "acceptLoss", true)));
    }

    /** Returns how many connections the nodes have closed, of those that have all given labels. */
    long closes(String... labels) {
        return sum("closes_total", labels);
    }

    long droppedSends() {
        return sum("dropped_sends_total");
    }

    /** Returns the memory that clients hold in the pools that have all given labels. */
    long memoryBytes(String... labels) {
        return sum("memory_bytes", labels);
    }

    private long sum(String metric, String... labels) {
        return names.stream()
                .flatMap(node -> metrics(node).lines())
                .filter(line -> line.startsWith(METRIC + metric))
                .filter(line ->
                        Stream.of(labels).allMatch(label -> line.contains('"' + label + '"')))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private String metrics(String node) {
        return MetricsScraper.scrape(plugins.cluster(), node);
    }

    /** Returns how many live objects of a class the first node has. */
    long instances(String simpleName) throws Exception {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String pid = Long.toString(processes().findFirst().orElseThrow().pid());
        return CommandLine.runProgram(List.of(jcmd, pid, "GC.class_histogram"))
                .lines()
                .filter(line -> line.endsWith("." + simpleName))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[1]))
                .sum();
    }

    long diskWrittenBytes() {
        return new ProcessCost(() -> processes().map(NodeStatus::pid).toList()).diskWrittenBytes();
    }

    /** Returns the homes of the nodes that have ended, as a node does that runs out of memory. */
    List<Path> dead() {
        return processes()
                .filter(node -> !node.isRunning())
                .map(node -> plugins.cluster().home(node.node()))
                .toList();
    }

    private Stream<NodeStatus> processes() {
        return plugins.cluster().cluster().status().nodes().stream();
    }

    @Override
    public void close() {
        api.close();
        plugins.close();
    }
}
