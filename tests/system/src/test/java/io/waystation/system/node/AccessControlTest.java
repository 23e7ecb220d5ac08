package io.waystation.system.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Consumer;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Failure;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.ClientTest;
import io.waystation.system.DedicatedServer;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.Reading;
import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Identity;
import io.waystation.system.client.Outcome;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerSettings;
import io.waystation.wire.Credentials;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests a node with access control, whose client users are managed through the command line. */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "there it is set up in another way")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("AccessControlTest.SERVER")
final class AccessControlTest extends ClientTest {
    private static final int NO_PERMISSION = 16;
    private static final String PASSWORD = "correct horse 7";
    private static final int CONSOLE = FreePorts.allocate(1);

    /** A JVM's first send loads 700 classes, which takes seconds while other tests start nodes. */
    private static final int COLD_TIMEOUT_MS = 60_000;

    /**
     * The server under test. Its delay levels are shortened so that a failed message is redelivered
     * after one second.
     */
    private static final DedicatedServer SERVER =
            new DedicatedServer(
                    ServerSettings.defaults()
                            .with(
                                    List.of(
                                            "console.port=" + CONSOLE,
                                            "broker.delay.levels=1s 1s 1s 1s")));

    /** The key file of the client user {@code shop}, as the command line printed it. */
    private static Path shop;

    private static Path administrator;

    private final Queue<Received> received = new ConcurrentLinkedQueue<>();

    @Override
    protected MessageServer server() {
        return SERVER.get();
    }

    @BeforeAll
    static void enableAccessControl() throws Exception {
        createAdministrator();
        shop =
                createUser(
                        "shop",
                        "--topic",
                        "T-*=PUB|SUB",
                        "--topic",
                        "T-secret*=DENY",
                        "--group",
                        "*=SUB");
        administrator = createUser("boss", "--administrator");
        assertEquals(
                "access control is on", command("access-control", "on").lines().findFirst().get());
    }

    @AfterAll
    static void stopServer() {
        SERVER.close();
    }

    private static void createAdministrator() throws Exception {
        Path code = SERVER.get().directory().resolve("data/setup-code");
        await().until(() -> Files.exists(code));
        String body =
                "{\"code\": \"%s\", \"name\": \"admin\", \"password\": \"%s\"}"
                        .formatted(Files.readString(code).strip(), PASSWORD);
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(
                            HttpRequest.newBuilder(URI.create(console() + "/api/v1/set-up"))
                                    .POST(HttpRequest.BodyPublishers.ofString(body))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
            assertEquals(200, response.statusCode(), response::body);
        }
    }

    private static String console() {
        return "http://127.0.0.1:" + CONSOLE;
    }

    /** Creates a client user and returns a file with the printed keys. */
    private static Path createUser(String accessKey, String... permissions) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("create", accessKey));
        arguments.addAll(List.of(permissions));
        return Files.writeString(
                SERVER.get().directory().resolve(accessKey + ".keys"),
                command(arguments.toArray(String[]::new)));
    }

    private static String command(String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of("client-user"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--console", console(), "--user", "admin"));
        CommandLine.Outcome outcome =
                CommandLine.runInProcess(
                        Map.of("WAYSTATION_PASSWORD", PASSWORD), all.toArray(String[]::new));
        assertEquals(0, outcome.code(), outcome::err);
        return outcome.out();
    }

    @EachClient
    void authorizedClientSendsAndReceives(ClientVersion version) {
        RocketClient client = connect(version, Identity.withCredentials(shop));
        client.producer("P-" + group).send(Outgoing.of(topic, "sent"));
        client.transactionProducer("P-" + group + "-t", message -> Outcome.COMMIT)
                .send(Outgoing.of(topic, "committed"), Outcome.COMMIT);
        client.pushConsumer(
                PushOptions.of(group, topic),
                message -> received.add(message) && message.reconsumeTimes() > 0);
        await().until(() -> received.stream().filter(it -> it.reconsumeTimes() > 0).count() >= 2);
        assertEquals(
                Set.of("sent", "committed"), Set.copyOf(Reading.bodies(List.copyOf(received))));
        assertEquals(2, Reading.topic(client, topic, 2).size(), "pulled, too");
    }

    @EachClient
    void refusesMissingOrWrongKeys(ClientVersion version) throws Exception {
        assertSendRefused("the request has no access key", connect(version), topic);
        assertSendRefused(
                "there is no client user thief", connect(version, withWrongSecret("thief")), topic);
        assertSendRefused(
                "not signed with the secret key of client user shop",
                connect(version, withWrongSecret("shop")),
                topic);
        assertSendRefused(
                "client user shop lacks PUB on topic T-secret",
                connect(version, Identity.withCredentials(shop)),
                "T-secret");
    }

    /** Returns an identity with the given access key and a wrong secret key. */
    private Identity withWrongSecret(String accessKey) throws IOException {
        return Identity.withCredentials(
                Files.writeString(
                        server().directory().resolve("stranger.keys"),
                        new Credentials(accessKey, "another-secret").text()));
    }

    private void assertSendRefused(String text, RocketClient client, String to) {
        ClientFailure failure =
                assertThrows(
                        ClientFailure.class,
                        () ->
                                client.producer(ProducerOptions.of("P-" + group).retries(0))
                                        .send(Outgoing.of(to, "body")));
        assertEquals(NO_PERMISSION, failure.code(), failure::toString);
        String reasons =
                Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .map(Throwable::toString)
                        .collect(Collectors.joining("\n"));
        assertTrue(reasons.contains(text), reasons);
    }

    @EachVersion
    void grantedPermissionAppliesToRunningConsumer(ClientVersion version) throws Exception {
        String name = "reader-" + version.name();
        Path keys = createUser(name, "--topic", "T-*=SUB", "--group", group + "=DENY");
        connect(version, Identity.withCredentials(shop))
                .producer("P-" + group)
                .send(Outgoing.of(topic, "early"));
        PushConsumer consumer =
                connect(version, Identity.withCredentials(keys))
                        .pushConsumer(PushOptions.of(group, topic), received::add);
        await().until(() ->
                command("access-control")
                        .contains("client user " + name + " lacks SUB on consumer group " + group));
        assertEquals(0, received.size());
        assertTrue(command("change", name, "--group", group + "=SUB").contains(group + "=SUB"));
        await().until(() -> {
            consumer.rebalance();
            return !received.isEmpty();
        });
        assertFalse(command("list").contains(Credentials.read(keys).secretKey()));
    }

    @Test
    void accessControlSurvivesKill() {
        killServer();
        assertSendRefused("no access key", connect(ClientVersion.V5_5_0), topic);
        assertTrue(
                connect(ClientVersion.V5_5_0, Identity.withCredentials(shop))
                        .producer(group)
                        .send(Outgoing.of(topic, "after"))
                        .ok());
    }

    @EachVersion
    void mqadminRequiresAdministratorKeys(ClientVersion version) {
        String broker = server().brokerAddress();
        String[] status = {"brokerStatus", "-b", broker};
        String shown = mqadmin(connect(version, Identity.withCredentials(administrator)), status);
        assertTrue(shown.contains("putTps"), shown);
        String refused = mqadmin(connect(version, Identity.withCredentials(shop)), status);
        assertTrue(refused.contains("client user shop is not an administrator"), refused);
    }

    @EachVersion
    @Tag("full")
    @Tag("clients")
    void onlyAnAdministratorChangesTheNameServer(ClientVersion version) {
        String[] put = {"updateKvConfig", "-s", "space", "-k", "key", "-v", "value"};

        String refused = mqadmin(connect(version, Identity.withCredentials(shop)), put);
        assertTrue(refused.contains("require the keys of an administrator"), refused);
        String done = mqadmin(connect(version, Identity.withCredentials(administrator)), put);
        assertTrue(done.contains("success"), done);
    }

    @Test
    void waystationClientSignsRequests() throws IOException {
        ClientOptions options =
                ClientOptions.of(server().nameServer()).callTimeoutMs(COLD_TIMEOUT_MS);
        var sender =
                io.waystation.client.ProducerOptions.group("P")
                        .timeoutMs(COLD_TIMEOUT_MS)
                        .attemptTimeoutMs(COLD_TIMEOUT_MS);
        try (Waystation anonymous = Waystation.connect(options);
                Producer producer = anonymous.producer(sender)) {
            WaystationException failure =
                    assertThrows(
                            WaystationException.class,
                            () -> producer.send(Message.of(topic, "body")));
            assertEquals(Failure.REFUSED, failure.failure(), failure::toString);
            assertEquals(NO_PERMISSION, failure.responseCode());
        }
        Queue<String> bodies = new ConcurrentLinkedQueue<>();
        try (Waystation client = Waystation.connect(options.credentials(Credentials.read(shop)));
                Producer producer = client.producer(sender)) {
            producer.send(Message.of(topic, "signed"));
            ConsumerOptions all =
                    ConsumerOptions.group(group).subscribe(topic).startFrom(StartFrom.earliest());
            try (Consumer consumer = client.consumer(all, message -> bodies.add(message.text()))) {
                await().until(() -> bodies.contains("signed"));
            }
        }
    }

    /**
     * Checks that access control does not lock out the node's own tools. Its console, and commands
     * that are run with {@code --home}, also send requests to brokers.
     */
    @Test
    void theNodeItselfIsNotLockedOut() throws Exception {
        String home = server().directory().toString();
        CommandLine.Outcome own = CommandLine.runInProcess("group", "list", "--home", home);
        assertEquals(0, own.code(), own::err);
        CommandLine.Outcome group =
                CommandLine.runInProcess("broker-group", "list", "--home", home);
        assertTrue(group.out().contains("broker-a"), group::toString);
        CommandLine.Outcome stranger =
                CommandLine.runInProcess("group", "list", "--nameserver", server().nameServer());
        assertEquals(1, stranger.code());
        assertTrue(stranger.err().contains("no access key"), stranger::err);
    }
}
