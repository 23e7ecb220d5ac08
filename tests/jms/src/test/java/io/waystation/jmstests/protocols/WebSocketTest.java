package io.waystation.jmstests.protocols;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.waystation.apiclient.ApiClient;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.HeadlessBrowser;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.StompPage;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;
import io.waystation.system.server.NginxProcess;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Queue;
import jakarta.jms.Session;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Tests WebSocket with real clients, on a node whose access control is off. */
@Tag("full")
@Tag("jms")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class WebSocketTest {
    private static final String USER = "web-user";
    private static final String KEY = "key-of-the-web-user";
    private static final Map<String, String> LOGIN = Map.of("login", USER, "passcode", KEY);

    @AutoClose private static QueuePlugins plugins;

    private final String name = "WEB." + UUID.randomUUID();
    private final String queue = "/queue/" + name;

    @BeforeAll
    static void start() {
        plugins = new QueuePlugins(TestCluster.standalone(WARM, Map.of()));
        try (ApiClient api = plugins.cluster().administrator()) {
            api.post("/client-users", Map.of("accessKey", USER, "secretKey", KEY));
        }
    }

    @Test
    void theManualsPageRuns() throws IOException {
        byte[] page =
                Files.readAllBytes(Locations.root().resolve("docs/examples/browser/orders.html"));
        try (HeadlessBrowser browser =
                new HeadlessBrowser(
                        Map.of("/index.html", page, "/stomp.umd.js", StompPage.library()))) {
            browser.run(
                    """
                    document.querySelectorAll('input').forEach((each, i) => each.value = arguments[i]);
                    document.querySelector('button').click();
                    """,
                    url("ws", "stomp"),
                    USER,
                    KEY);
            await().untilAsserted(() ->
                    assertEquals(
                            "Received: two tickets\n",
                            browser.run("return log.textContent").asText()));
        }
    }

    @ParameterizedTest
    @CsvSource({"ws, splitLargeFrames", "wss, forceBinaryWSFrames"})
    void textsAndBytesArriveUnchangedInABrowser(String scheme, String option) throws IOException {
        try (StompPage page = new StompPage()) {
            page.connect(List.of(url(scheme, "stomp")), LOGIN, Map.of(option, true));
            page.subscribe(queue);
            List<String> texts = List.of("两张票 🎫", "é票".repeat(300_000), "counted: 两张票 🎫");
            page.send(queue, texts.get(0), Map.of());
            page.send(queue, texts.get(1), Map.of());
            await().until(() -> page.bodies().size() == 2);
            page.run(
                    "client.publish({destination: arguments[0], body: arguments[1]})",
                    queue,
                    texts.get(2));
            await().until(() -> page.bodies().equals(texts));

            String echo =
                    """
                    const [destination] = arguments;
                    const sent = Uint8Array.from({length: 200000}, (_, i) => i);
                    return new Promise(resolve => {
                      client.subscribe(destination, got => resolve(got.binaryBody.join() === sent.join()));
                      client.publish({destination, binaryBody: sent});
                    });
                    """;
            assertTrue(page.run(echo, queue + ".BYTES").asBoolean());

            page.run("return client.deactivate()");
            assertEquals(List.of("1000"), page.closeCodes());
            assertEquals(List.of(), page.errors());
        }
    }

    /** Either side would give the other up after at most four silent seconds. */
    @Test
    void heartbeatsKeepAnIdlePageConnected() throws IOException {
        try (StompPage page = new StompPage()) {
            page.connect(
                    List.of(url("ws", "stomp")),
                    LOGIN,
                    Map.of("heartbeatIncoming", 1_000, "heartbeatOutgoing", 1_000));
            page.run("beats = 0; client.onHeartbeatReceived = () => beats++");
            await().until(() -> page.run("return beats").asInt() >= 9);

            assertEquals(List.of(), page.closeCodes());
        }
    }

    @ParameterizedTest
    @CsvSource({",", "guest, guest", USER + ", wrong"})
    void aPageWithoutKeysIsToldWhatToDo(String user, String key) throws IOException {
        try (StompPage page = new StompPage()) {
            page.connect(
                    List.of(url("ws", "stomp")),
                    user == null ? Map.of() : Map.of("login", user, "passcode", key),
                    Map.of("reconnectDelay", 0));
            await().until(() -> page.connections() + page.closeCodes().size() > 0);

            assertEquals(0, page.connections());
            assertTrue(page.errors().getFirst().contains("waystation client-user create"));
        }
    }

    @Test
    void aPagesPostStoresNothing() throws IOException {
        try (StompPage page = new StompPage();
                StompClient client = StompClient.connect(plugins.port("stomp"), "1.2")) {
            client.confirm("SUBSCRIBE", "", "id:s", "destination:" + queue);
            page.run(
                    "return fetch(arguments[0], {method: 'POST', mode: 'no-cors', body:"
                            + " arguments[1]}).then(_ => 0)",
                    url("http", "stomp"),
                    "CONNECT\n\n\0SEND\ndestination:" + queue + "\n\nsmuggled\0");

            // A new connection needs all the steps that the request's frames would have needed.
            page.connect(List.of(url("ws", "stomp")), USER, KEY);
            page.send(queue, "first", Map.of());
            client.expectMessage("first");
        }
    }

    @Test
    void aRefusedFrameEndsTheConnectionAndAPageComesBackAfterARestart() throws IOException {
        try (StompPage page = new StompPage()) {
            page.connect(List.of(url("ws", "stomp")), USER, KEY);
            page.subscribe(queue);
            await().until(() -> page.connections() == 1);
            page.run(
                    """
                    const [destination] = arguments;
                    client.publish({destination, body: 'refused', headers: {priority: 10}});
                    client.publish({destination, body: 'after the refusal'});
                    """,
                    queue);
            await().until(() -> page.connections() == 2);

            plugins.cluster().cluster().stop("n1");
            page.send(queue, "while stopped", Map.of());
            plugins.cluster().cluster().restart("n1", TestCluster.LIMIT);
            plugins.awaitOpen("n1");
            await().until(() -> page.unconfirmed() == 0 && !page.bodies().isEmpty());

            assertEquals(List.of("while stopped"), page.bodies());
            assertTrue(page.errors().get(0).contains("priority"));
            assertTrue(page.errors().get(1).contains("stopping"));
        }
    }

    /** The library adds an origin by itself, unless the URL sets an empty one. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "amqpws://localhost:%d/any/path?jms.username=" + USER + "&jms.password=" + KEY,
                "amqpwss://localhost:%d?transport.trustAll=true&transport.verifyHost=false"
                        + "&transport.ws.httpHeader.Origin="
            })
    void qpidJmsExchangesALargeMessage(String url) throws Exception {
        byte[] body = new byte[3_000_000];
        new Random(1).nextBytes(body);
        try (Connection connection =
                new JmsConnectionFactory(url.formatted(plugins.port("amqp"))).createConnection()) {
            connection.start();
            Session session = connection.createSession();
            Queue target = session.createQueue(name);
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(body);
            session.createProducer(target).send(message);

            assertArrayEquals(
                    body,
                    session.createConsumer(target)
                            .receive(TestCluster.LIMIT.toMillis())
                            .getBody(byte[].class));
        }
    }

    @Test
    void qpidJmsWithAnOriginNeedsKeys() {
        JmsConnectionFactory factory = new JmsConnectionFactory(url("amqpws", "amqp"));
        assertThrows(JMSSecurityException.class, () -> factory.createConnection("guest", "guest"));
    }

    @ParameterizedTest
    @CsvSource({"'', echo", "http://other.example, waystation client-user create"})
    void rheaIsAnonymousOnlyWithoutAnOrigin(String origin, String output) throws Exception {
        String program =
                """
                const rhea = require('rhea');
                const [url, address, Origin] = process.argv.slice(1);
                const open = rhea.websocket_connect(function (url, protocols) {
                  return new WebSocket(url, {protocols, headers: Origin ? {Origin} : {}});
                });
                const connection = rhea.connect({
                  connection_details: open(url, ['binary', 'AMQPWSB10', 'amqp']), reconnect: false});
                connection.open_receiver(address);
                connection.open_sender(address).once('sendable', ({sender}) => sender.send({body: 'echo'}));
                connection.on('message', ({message}) => { console.log(message.body); connection.close(); });
                connection.on('connection_error', ({error}) => console.log(error.description));
                """;
        String printed =
                CommandLine.runProgram(
                        List.of("node", "-e", program, url("ws", "amqp"), name, origin));
        assertTrue(printed.contains(output), printed);
    }

    @Test
    void aProxysHeaderMayPrecedeTheHandshake() throws IOException {
        try (ApiClient api = plugins.cluster().administrator()) {
            api.post("/settings", Map.of("TRUSTED_PROXIES", "127.0.0.1"));
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), plugins.port("stomp"));
            socket.getOutputStream()
                    .write("PROXY TCP4 192.0.2.7 127.0.0.1 4000 80\r\n".getBytes(US_ASCII));
            try (StompClient client = StompClient.connect(new WebSocketTunnel(socket), "1.2")) {
                client.send(queue, "through a proxy");
                assertTrue(api.get("/connections").toString().contains("192.0.2.7:4000"));
            }
        }
    }

    @Test
    void theManualsNginxPassesAPageWithItsOrigin(@TempDir Path directory) throws Exception {
        NginxProcess.assumeInstalled();
        int port = FreePorts.allocate(1);
        String manual = Files.readString(Locations.root().resolve("docs/tasks/reverse-proxy.md"));
        String[] blocks = manual.split("```nginx\n", -1);
        String servers =
                blocks[1].substring(0, blocks[1].indexOf("server {"))
                        + "server { listen 127.0.0.1:%d; %s }"
                                .formatted(port, blocks[2].split("```", -1)[0])
                                .replace(":61613", ":" + plugins.port("stomp"));
        List<String> url = List.of("ws://127.0.0.1:" + port + "/stomp");
        try (var _ = new NginxProcess(directory, servers);
                StompPage page = new StompPage()) {
            page.connect(url, Map.of(), Map.of("reconnectDelay", 0));
            await().until(() -> page.connections() + page.closeCodes().size() > 0);
            assertTrue(page.errors().toString().contains("Origin"));

            page.connect(url, USER, KEY);
            page.subscribe(queue);
            page.send(queue, "through nginx", Map.of());
            await().until(() -> page.bodies().equals(List.of("through nginx")));
        }
    }

    private static String url(String scheme, String protocol) {
        return scheme + "://localhost:" + plugins.port(protocol);
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TestCluster.LIMIT);
    }
}
