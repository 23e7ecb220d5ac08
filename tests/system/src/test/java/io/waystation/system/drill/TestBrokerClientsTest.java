package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.server.Locations;
import io.waystation.test.TestBroker;
import io.waystation.test.TestBrokerOptions;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** Tests the broker of {@code waystation-test} under RocketMQ's default clients, and HTTP. */
@Tag("full")
@Tag("node")
final class TestBrokerClientsTest {
    /** Without an address that follows the master, the clients would wait for their refresh. */
    private static final Duration BEFORE_REFRESH = Duration.ofSeconds(12);

    @BeforeAll
    static void nameTheInstallation() {
        System.setProperty("waystation.installation", Locations.installation().toString());
    }

    @Test
    void sendsResumeSoonAfterTheMasterIsKilled() {
        try (TestBroker broker = TestBroker.start(3)) {
            broker.createTopic("orders");
            for (ClientVersion version : Set.of(ClientVersion.V4_9_8, ClientVersion.V5_5_0)) {
                try (DefaultClients clients = new DefaultClients(version, broker.nameServers())) {
                    send(clients, "orders", "before");
                    String _ = broker.killMaster();
                    long killedNs = System.nanoTime();

                    Awaitility.await()
                            .atMost(BEFORE_REFRESH)
                            .ignoreExceptions()
                            .untilAsserted(() -> send(clients, "orders", "after"));

                    System.out.printf(
                            "%s resumed after %d ms%n",
                            version, Duration.ofNanos(System.nanoTime() - killedNs).toMillis());
                }
                broker.reset();
            }
        }
    }

    @Test
    void aNewConsumerGroupReadsWhatWasSentSinceTheReset() {
        try (TestBroker broker = TestBroker.start(1);
                DefaultClients clients =
                        new DefaultClients(ClientVersion.V5_5_0, broker.nameServers())) {
            broker.createTopic("orders");
            for (int i = 0; i < 4; i++) {
                send(clients, "orders", "earlier");
            }
            broker.reset();
            send(clients, "orders", "later");

            clients.consumeFromLast("orders");

            Awaitility.await().atMost(BEFORE_REFRESH).until(() -> !clients.received().isEmpty());
            assertEquals(Set.of("later"), clients.received());
        }
    }

    @Test
    void anUnacknowledgedOrderedMessageBlocksNoLaterTest(@TempDir Path directory) throws Exception {
        Path definitions =
                Files.writeString(
                        directory.resolve("shop.yaml"),
                        """
                        version: 1
                        topics: [{name: orders}]
                        groups: [{name: billing, ordered: true}]
                        """);
        try (TestBroker broker =
                TestBroker.start(TestBrokerOptions.nodes(1).definitions(definitions))) {
            for (String body : new String[] {"earlier", "later"}) {
                String _ = post(broker, "messages?orderingKey=k", body);
                String received =
                        post(
                                broker,
                                "groups/billing/receive?waitSeconds=20&invisibleSeconds=600",
                                "");
                assertTrue(received.contains(body), received);
                broker.reset();
            }
        }
    }

    private static String post(TestBroker broker, String path, String body) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(
                            HttpRequest.newBuilder(
                                            URI.create(broker.httpUrl() + "/topics/orders/" + path))
                                    .POST(BodyPublishers.ofString(body))
                                    .build(),
                            BodyHandlers.ofString());
            assertEquals(200, response.statusCode(), response.body());
            return response.body();
        }
    }

    private static void send(DefaultClients clients, String topic, String body) {
        clients.senders()
                .values()
                .forEach(each -> assertTrue(each.apply(topic, body).offset() >= 0));
    }
}
