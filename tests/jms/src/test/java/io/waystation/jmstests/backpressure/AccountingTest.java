package io.waystation.jmstests.backpressure;

import static io.waystation.jmstests.backpressure.BackPressureFixture.await;
import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.jmstests.protocols.StompClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Tests that operators learn of each connection that a node closes, and of each send that it drops.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AccountingTest {
    private static final String SECRET = "secret-of-the-shop";

    @AutoClose
    private static final Nodes NODES =
            new Nodes(new QueuePlugins(TestCluster.beginningWithOne(WARM, Map.of())));

    private final String user = "shop-" + UUID.randomUUID();
    private final long earlierCloses = NODES.closes();

    /** The last client user could not be deleted. */
    @BeforeAll
    static void createBystander() {
        NODES.api.post("/client-users", Map.of("accessKey", "bystander", "secretKey", SECRET));
    }

    @BeforeEach
    void createUser() {
        NODES.api.post(
                "/client-users",
                Map.of("accessKey", user, "secretKey", SECRET, "topics", Map.of("ORDERS", "PUB")));
        NODES.api.post("/access-control", Map.of("on", true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"openwire", "amqp", "stomp"})
    void aViolationIsCounted(String protocol) throws Exception {
        long before = NODES.closes(protocol, "violation");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), NODES.port(protocol))) {
            socket.getOutputStream().write("This is no frame\n\n\0".getBytes(UTF_8));
            assertOneMoreClose(before, protocol, "violation");
        }
    }

    @Test
    void missedHeartbeatsAreCounted() throws Exception {
        long before = NODES.closes("stomp", "silent");
        try (StompClient client =
                NODES.stomp("login:" + user, "passcode:" + SECRET, "heart-beat:500,0")) {
            client.expectError("no heartbeat");
            assertOneMoreClose(before, "stomp", "silent");
        }
    }

    @ParameterizedTest
    @MethodSource("io.waystation.jmstests.backpressure.Style#heard")
    void revokedAccessIsCounted(Style style) throws Exception {
        long before = NODES.closes(style.protocol, "access");
        try (Sender _ = logIn(style)) {
            NODES.api.delete("/client-users/" + user);
            assertOneMoreClose(before, style.protocol, "access");
        }
    }

    @ParameterizedTest
    @MethodSource("io.waystation.jmstests.backpressure.Style#heard")
    void anOperatorsCloseIsCountedButNotAClientsOwn(Style style) throws Exception {
        long before = NODES.closes(style.protocol, "operator");
        try (Sender leaving = logIn(style);
                Sender exiting = logIn(style)) {
            awaitConnections(2);
            leaving.leave();
            exiting.hangUp();
            awaitConnections(0);
        }
        try (Sender _ = logIn(style)) {
            NODES.api.delete(
                    "/connections/n1/" + awaitConnections(1).getFirst().required("id").asText());
            assertOneMoreClose(before, style.protocol, "operator");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OPENWIRE_NON_PERSISTENT", "AMQP_NON_PERSISTENT", "STOMP_WITHOUT_RECEIPT"})
    void anUnheardSendWithoutPermissionRaisesAnAlarm(Style style) throws Exception {
        long before = NODES.droppedSends();
        try (Sender sender = logIn(style)) {
            String address = awaitConnections(1).getFirst().required("address").asText();
            switch (sender) {
                case Sender.Stomp stomp ->
                        stomp.client().write("SEND", "", "destination:/queue/PRICES");
                case Sender.Jms(var _, Session session, var _) -> {
                    // The node would refuse to create a producer for that queue.
                    MessageProducer anonymous = session.createProducer(null);
                    anonymous.setDeliveryMode(style.deliveryMode());
                    anonymous.send(session.createQueue("PRICES"), session.createMessage());
                }
            }
            await().untilAsserted(() -> assertEquals(before + 1, NODES.droppedSends()));
            String host = address.substring(0, address.indexOf(':'));
            await().until(
                            () ->
                                    NODES.api
                                            .get("/alarms")
                                            .valueStream()
                                            .map(JsonNode::toString)
                                            .toList(),
                            alarms ->
                                    alarms.stream()
                                            .anyMatch(alarm ->
                                                    alarm.contains("SENDS_DROPPED")
                                                            && alarm.contains(host)));
            sender.hangUp();
            awaitConnections(0);
        }
    }

    private Sender logIn(Style style) throws Exception {
        if (style.protocol.equals("stomp")) {
            return new Sender.Stomp(
                    NODES.stomp("login:" + user, "passcode:" + SECRET),
                    style.isHeard(),
                    "/queue/ORDERS");
        }
        String key = style.protocol.equals("amqp") ? "username=" : "userName=";
        return Sender.on(
                NODES.connect(style.protocol, key + user, "password=" + SECRET), style, "ORDERS");
    }

    private List<JsonNode> awaitConnections(int count) {
        return await().until(
                        () ->
                                NODES.api.get("/connections").findParents("protocol").stream()
                                        .filter(each -> each.toString().contains(user))
                                        .toList(),
                        connections -> connections.size() == count);
    }

    private void assertOneMoreClose(long before, String protocol, String reason) {
        await().untilAsserted(() -> assertEquals(before + 1, NODES.closes(protocol, reason)));
        assertEquals(earlierCloses + 1, NODES.closes(), "The closes for all reasons");
    }
}
