package io.waystation.jmstests.protocols;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;
import io.waystation.system.server.PeerProcess;
import io.waystation.test.TestBroker;
import io.waystation.test.TestBrokerOptions;

import jakarta.jms.JMSContext;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Runs the programs in docs/examples, and those that the console writes. */
@Tag("full")
@Tag("jms")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ExampleProgramsTest {
    private static final String PYTHON = "/usr/bin/python3";
    private static final Path EXAMPLES = Locations.root().resolve("docs/examples");

    @ParameterizedTest
    @CsvSource({
        "python/amqp_orders.py, nodejs/stomp-orders.js",
        "nodejs/stomp-orders.js, nodejs/amqp-orders.js",
        "nodejs/amqp-orders.js, python/stomp_orders.py",
        "python/stomp_orders.py, python/amqp_orders.py"
    })
    void anOrderPassesBetweenLanguagesAndProtocols(String sender, String receiver)
            throws Exception {
        passOrder(QueuePlugins.shared(), List.of(), sender, receiver);
    }

    private static void passOrder(
            QueuePlugins plugins, List<String> variables, String sender, String receiver)
            throws Exception {
        String order = "two tickets " + UUID.randomUUID();
        run(plugins, variables, sender, "send", order);
        assertEquals("Received: " + order, run(plugins, variables, receiver, "receive").strip());
    }

    private static String run(
            QueuePlugins plugins, List<String> variables, String program, String... arguments)
            throws Exception {
        boolean isPython = program.endsWith(".py");
        String address = "localhost:" + plugins.port(program.contains("amqp") ? "amqp" : "stomp");
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(variables);
        command.add(isPython ? PYTHON : "node");
        command.add(EXAMPLES.resolve(program).toString());
        command.add(isPython ? address + "," + address : address);
        command.addAll(List.of(arguments));
        return CommandLine.runProgram(command);
    }

    @Test
    void theConsolesProgramsRunWithAccessControlTlsAndCertificates(@TempDir Path directory)
            throws Exception {
        try (QueuePlugins plugins = new QueuePlugins(TestCluster.standalone(PROCESS, Map.of()));
                ApiClient api = plugins.cluster().administrator()) {
            api.post("/client-users", Map.of("accessKey", "first"));
            api.post("/access-control", Map.of("on", true));
            runAll(api, "plain", directory);
            api.put("/tls/mode", Map.of("mode", "enforcing"));
            runAll(api, "tls", directory);
            JsonNode shop =
                    api.post(
                            "/applications",
                            Map.of("name", "shop", "client", "STOMP", "destination", "orders"));
            List<String> variables =
                    List.of(
                            "MQ_USER=shop",
                            "MQ_PASSWORD=" + shop.path("secretKey").asText(),
                            "MQ_CA=" + directory.resolve("ca.pem"));
            passOrder(plugins, variables, "python/amqp_orders.py", "nodejs/stomp-orders.js");
            passOrder(plugins, variables, "python/stomp_orders.py", "nodejs/amqp-orders.js");

            CertificateIssuer issuer = new CertificateIssuer(directory);
            TlsIdentity company = issuer.authority("Company CA", 100);
            api.upload(
                    "/client-certificates/authorities",
                    Files.writeString(directory.resolve("company.pem"), Pem.of(company.chain())));
            api.put("/client-certificates/mode", Map.of("mode", "required"));
            for (String protocol : QueuePlugins.PROTOCOLS) {
                Files.writeString(
                        directory.resolve("client.pem"),
                        issuer.issue(company, "certified-" + protocol, List.of(), 50).pem());
                CommandLine.runProgram(
                        List.of(
                                "openssl",
                                "pkcs12",
                                "-export",
                                "-passout",
                                "pass:PASSWORD",
                                "-in",
                                directory + "/client.pem",
                                "-out",
                                directory + "/client.p12"));
                String code = write(api, "certified", protocol, directory);
                expectHello(protocol, code, directory);
                if (protocol.equals("amqp")) {
                    expectHello(
                            protocol,
                            code.replace("PLAIN", "EXTERNAL")
                                    .replaceAll("(user|password)=\"[^\"]*\"", "$1=None"),
                            directory);
                }
            }
        }
    }

    private static void runAll(ApiClient api, String prefix, Path directory) throws Exception {
        for (String protocol : QueuePlugins.PROTOCOLS) {
            expectHello(protocol, write(api, prefix, protocol, directory), directory);
        }
    }

    private static String write(ApiClient api, String prefix, String protocol, Path directory)
            throws IOException {
        String name = prefix + "-" + protocol;
        JsonNode program =
                api.post(
                        "/applications",
                        Map.of(
                                "name",
                                name,
                                "client",
                                protocol.toUpperCase(Locale.ROOT),
                                "destination",
                                "to-" + name));
        Files.writeString(directory.resolve("ca.pem"), program.path("caPem").asText());
        return program.path("code").asText();
    }

    private static void expectHello(String protocol, String code, Path directory) throws Exception {
        boolean isJava = protocol.equals("openwire");
        String source =
                Files.writeString(directory.resolve(isJava ? "Example.java" : "example.py"), code)
                        .toString();
        Path output = directory.resolve("output");
        Process program =
                new ProcessBuilder(
                                isJava
                                        ? List.of(
                                                System.getProperty("java.home") + "/bin/java",
                                                "-XX:TieredStopAtLevel=1",
                                                "-cp",
                                                PeerProcess.classPath("activemq-5.19"),
                                                source)
                                        : List.of(PYTHON, source))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        Callable<Boolean> isComplete =
                () ->
                        Files.readString(output).contains("Sent Hello")
                                && Files.readString(output).contains("Received Hello");
        try {
            Awaitility.await(code)
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !program.isAlive() || isComplete.call());
            assertTrue(isComplete.call(), code + Files.readString(output));
        } finally {
            program.destroyForcibly().waitFor();
        }
    }

    @Test
    void theTestBrokerServesAllThreeProtocols() throws Exception {
        System.setProperty("waystation.installation", Locations.installation().toString());
        try (TestBroker broker =
                        TestBroker.start(
                                TestBrokerOptions.nodes(3)
                                        .plugin("protocol-openwire")
                                        .plugin("protocol-amqp")
                                        .plugin("protocol-stomp"));
                JMSContext activeMq =
                        new ActiveMQConnectionFactory(broker.openWireUrl()).createContext();
                JMSContext qpid = new JmsConnectionFactory(broker.amqpUrl()).createContext()) {
            activeMq.createProducer().send(activeMq.createQueue("orders"), "earlier");
            broker.reset();
            try (StompClient script =
                    StompClient.connect(
                            Integer.parseInt(broker.stompEndpoints().replaceAll(".*:", "")),
                            "1.2")) {
                script.send("/queue/orders", "later");
            }
            String _ = broker.killMaster();
            assertEquals(
                    "later",
                    qpid.createConsumer(qpid.createQueue("orders")).receiveBody(String.class));
        }
    }
}
