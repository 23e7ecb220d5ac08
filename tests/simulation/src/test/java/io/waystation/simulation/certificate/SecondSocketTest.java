package io.waystation.simulation.certificate;

import static io.waystation.simulation.certificate.CertifiedNodes.PATH;
import static io.waystation.simulation.certificate.CertifiedNodes.SECRET;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.tls.TlsIdentity;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.NumberSocket;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import javax.jms.Connection;
import javax.jms.JMSException;
import javax.jms.JMSSecurityException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Session;

/** Tests that the second socket of a JMS connection is authenticated like the first. */
final class SecondSocketTest extends CertifiedNodeFixture {
    private static final String SECOND = "jms-acknowledgements";

    /** The id of this test's connection, and the name of its queue and its own user. */
    private final String name = "test-" + UUID.randomUUID();

    private final List<NumberSocket> sockets = new ArrayList<>();

    @AfterEach
    void restore() throws Exception {
        node.api().put(PATH + "/mapping", Map.of("field", "cn"));
        for (NumberSocket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void aCertificateAloneNamesItsUserAndTheListSaysWhatItIs() throws Exception {
        try (Connection connection = connectJms("shop", "")) {
            openSecondSocket(connection);

            assertEquals(List.of("jms", SECOND), listed("protocol"));
            assertEquals(List.of("shop", "shop"), listed("user"));
            assertEquals(List.of("client", "client"), listed("certificate"));
        }
    }

    @Test
    void anAccessKeyNamesItsUserAlsoAfterARotation() throws Exception {
        try (Connection connection = connectWithKeys()) {
            node.api().post("/client-users/" + name + "/rotate-key", Map.of());

            openSecondSocket(connection);

            assertEquals(List.of(name, name), listed("user"));
        }
    }

    @Test
    void nobodyElseOpensOrReplacesIt() throws Exception {
        RemotingChannel main = connectMainSocket(shop());
        assertEquals("OK", open(shop()));

        assertContains("another client user", open(node.presenting(node.company.issue("billing"))));
        assertContains("no client user", open(node.presenting(node.company.issue("stranger"))));
        assertContains("certificate is required", open(node.anonymous()));

        assertTrue(isConfirmed(main));
    }

    /** The certificates differ after a renewal. Here, the loss of the main socket cannot end it. */
    @Test
    void theRevocationOfItsCertificateEndsIt() throws Exception {
        TestAuthority authority = trusted("Second socket CA");
        TlsIdentity identity = authority.issue("shop");
        RemotingChannel main = connectMainSocket(shop());
        assertEquals("OK", open(node.presenting(identity)));
        assertTrue(isConfirmed(main));

        upload(authority.revoke(Instant.now(), identity));

        node.nodes.await("the end of the second socket", () -> !isConfirmed(main));
        assertContains("failed the revocation", open(node.presenting(identity)));
    }

    @Test
    void theDeletionOfACertificatesUserEndsBothSockets() throws Exception {
        addOwnUser();
        TlsOptions tls = node.presenting(node.company.issue(name));
        RemotingChannel main = connectMainSocket(tls);
        assertEquals("OK", open(tls));
        assertEquals(2, rowsOfOwnUser());

        node.api().delete("/client-users/" + name);

        node.nodes.await("the end of the main socket", () -> !main.isOpen());
        node.nodes.await("the end of the second socket", () -> rowsOfOwnUser() == 0);
    }

    private int rowsOfOwnUser() throws Exception {
        return node.api().get("/connections", Map.of("filter", name)).path("total").asInt();
    }

    /** The main socket stays open, and each of its requests is refused. */
    @Test
    @Tag("full")
    @Tag("cluster")
    void theDeletionOfAKeysUserEndsItAndKeepsItsAcknowledgements() throws Exception {
        Connection connection = connectWithKeys();
        Deque<Message> held = receive(connection, name, 300);
        openSecondSocket(connection);

        node.api().delete("/client-users/" + name);

        assertThrows(
                JMSSecurityException.class,
                () ->
                        node.nodes.await(
                                "the refusal",
                                () -> {
                                    held.getFirst().acknowledge();
                                    held.removeFirst();
                                    return held.isEmpty();
                                }));
        node.nodes.await(
                "the end of the second socket", () -> !listed("protocol").contains(SECOND));
        assertThrows(JMSSecurityException.class, connection::close);
        node.nodes.await(
                "the acknowledgements",
                () ->
                        node.api().get("/jms/queues/" + name).findPath("depth").asInt()
                                == held.size());
    }

    private void addOwnUser() throws Exception {
        node.nodes.addUser(name, SECRET, Map.of("*", "PUB|SUB"), Map.of());
    }

    private Connection connectWithKeys() throws Exception {
        addOwnUser();
        node.api().put(PATH + "/mapping", Map.of("field", "none"));
        return connectJms("machine", "&user=" + name + "&password=" + SECRET);
    }

    private Connection connectJms(String subject, String options) throws Exception {
        String url =
                "waystation://%s?connectTimeoutMs=60000&trustStore=%s&keyStore=%s%s"
                        .formatted(
                                node.nodes.nameServer(),
                                node.trustStore,
                                node.keyStore(node.company.issue(subject)),
                                options);
        Connection connection = new WaystationConnectionFactory(url).createConnection();
        connection.setClientID(name);
        connection.start();
        return connection;
    }

    /** The list has the client id of a second socket only once the master has accepted it. */
    private void openSecondSocket(Connection connection) throws Exception {
        node.nodes.await(
                "the second socket",
                () -> {
                    for (Message message : receive(connection, name + ".burst", 40)) {
                        message.acknowledge();
                    }
                    return listed("protocol").size() > 1;
                });
    }

    private static Deque<Message> receive(Connection connection, String queue, int count)
            throws JMSException {
        try (Session sender = connection.createSession(Session.SESSION_TRANSACTED)) {
            MessageProducer producer = sender.createProducer(sender.createQueue(queue));
            for (int i = 0; i < count; i++) {
                producer.send(sender.createMessage());
            }
            sender.commit();
        }
        Session receiver =
                connection.createSession(WaystationConnectionFactory.INDIVIDUAL_ACKNOWLEDGE);
        Deque<Message> received = new ArrayDeque<>();
        try (MessageConsumer consumer = receiver.createConsumer(receiver.createQueue(queue))) {
            while (received.size() < count) {
                received.add(consumer.receive(60_000));
            }
        }
        return received;
    }

    /** Returns a field of the rows with this test's client id, from the oldest to the newest. */
    private List<String> listed(String field) throws Exception {
        JsonNode rows = node.api().get("/connections").path("connections");
        return rows.valueStream()
                .filter(row -> row.path("clientId").asText().equals(name))
                .map(row -> row.path(field).asText())
                .toList();
    }

    private RemotingChannel connectMainSocket(TlsOptions tls) {
        RemotingChannel main = connect(tls);
        assertEquals("OK", CertifiedNodes.call(main, JmsOperation.CONNECT.request(identity())));
        return main;
    }

    /** Opens a second socket, and returns "OK" or the broker's refusal. */
    private String open(TlsOptions tls) throws IOException {
        NumberSocket socket = new NumberSocket();
        sockets.add(socket);
        InetSocketAddress broker = Addresses.parse(node.broker(true));
        RemotingCommand response =
                socket.open(
                        new InetSocketAddress(broker.getHostString(), broker.getPort()),
                        tls,
                        JmsOperation.OPEN_ACKNOWLEDGEMENTS.request(identity()),
                        60_000);
        return response.code() == 0 ? "OK" : String.valueOf(response.remark());
    }

    private JmsFields identity() {
        return new JmsFields().with(JmsField.CONNECTION, name).with(JmsField.ATTEMPT, 1L);
    }

    /** Returns whether a heartbeat reports an open second socket. */
    private static boolean isConfirmed(RemotingChannel main) {
        RemotingCommand heartbeat = JmsOperation.HEARTBEAT.request(new JmsFields());
        return JmsFields.decode(JmsError.takeBodyOf(main.call(heartbeat, 60_000).join()))
                .has(JmsField.ACKNOWLEDGED);
    }
}
