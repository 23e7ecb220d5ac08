package io.waystation.jmstests.protocols;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Queue;
import jakarta.jms.Session;

import org.apache.qpid.proton.amqp.transport.AmqpError;
import org.apache.qpid.proton.amqp.transport.Close;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tests what operators see and control: client users, the list of connections, metrics and the
 * balancer.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ProtocolAccessTest {
    private static final String SECRET = "a secret: with a colon";

    @AutoClose
    private static final QueuePlugins PLUGINS =
            new QueuePlugins(TestCluster.beginningWithOne(WARM, Map.of()));

    @AutoClose private static final ApiClient API = PLUGINS.cluster().administrator();

    @BeforeAll
    static void enableAccessControl() {
        API.post(
                "/client-users",
                Map.of(
                        "accessKey",
                        "shop-user",
                        "secretKey",
                        SECRET,
                        "topics",
                        Map.of("ORDERS", "PUB|SUB", "PRICES", "SUB")));
        API.post("/access-control", Map.of("on", true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"openwire", "amqp"})
    void aJmsClientGetsOnlyItsPermissions(String protocol) throws Exception {
        ConnectionFactory factory =
                Clients.factory(protocol, "127.0.0.1:" + PLUGINS.port(protocol));
        for (String[] login : new String[][] {{"shop-user", "wrong"}, {null, null}}) {
            assertThrows(
                    JMSSecurityException.class,
                    () -> {
                        try (Connection refused = factory.createConnection(login[0], login[1])) {
                            refused.start();
                        }
                    });
        }
        try (Connection connection = factory.createConnection("shop-user", SECRET)) {
            Session session = connection.createSession();
            Queue prices = session.createQueue("PRICES");
            assertThrows(JMSSecurityException.class, () -> session.createProducer(prices));
            assertThrows(
                    JMSSecurityException.class,
                    () ->
                            session.createProducer(null)
                                    .send(
                                            session.createQueue("ORDERS,PRICES"),
                                            session.createMessage()));
            assertThrows(
                    JMSSecurityException.class,
                    () -> session.createConsumer(session.createQueue("OTHER")));
            session.createConsumer(prices);
            awaitListed(protocol);
            assertTrue(API.get("/jms/queues/PRICES/consumers").toString().contains("shop-user"));
        }
    }

    @Test
    void anAmqpClientWithoutSaslIsRefused() throws IOException {
        try (AmqpClient client = new AmqpClient(PLUGINS.port("amqp"), 1)) {
            assertEquals(
                    AmqpError.UNAUTHORIZED_ACCESS,
                    client.expect(Close.class).getError().getCondition());
        }
    }

    @Test
    void aStompClientGetsOnlyItsPermissions() throws Exception {
        try (StompClient refused = new StompClient(PLUGINS.port("stomp"))) {
            refused.write("CONNECT", "", "login:shop-user", "passcode:wrong");
            refused.expectError("access key");
        }
        try (StompClient client =
                StompClient.connect(
                        PLUGINS.port("stomp"), "1.2", "login:shop-user", "passcode:" + SECRET)) {
            client.send("/queue/ORDERS", "order");
            awaitListed("stomp");
            client.write("SEND", "", "destination:/queue/PRICES");
            client.expectError("shop-user");
        }
    }

    @Test
    void theLoadBalancersConfigurationHasTheirPorts() {
        String configuration = PLUGINS.cluster().commandAsAdministrator("cluster", "load-balancer");
        QueuePlugins.PROTOCOLS.forEach(protocol ->
                assertTrue(
                        configuration.contains("protocol-" + protocol)
                                && configuration.contains(":" + PLUGINS.port(protocol)),
                        configuration));
    }

    private static void awaitListed(String protocol) throws Exception {
        PLUGINS.cluster()
                .await(
                        "the connection",
                        () ->
                                API.get("/connections").findParents("protocol").stream()
                                        .anyMatch(each ->
                                                each.path("protocol").asText().equals(protocol)
                                                        && each.toString().contains("shop-user")));
    }
}
