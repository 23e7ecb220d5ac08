package io.waystation.jmstests.protocols;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.apiclient.ApiClient;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.SslContext;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;

/**
 * Tests enforced TLS, required certificates and access control on the master's own node, whose
 * gateway reaches it within the process.
 */
@Tag("full")
@Tag("jms")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ProtocolCertificateTest {
    private static final String SECRET = "secret-of-the-user";

    @AutoClose private static QueuePlugins plugins;
    private static SSLContext shop;
    private static SSLContext anonymous;

    @BeforeAll
    static void secure(@TempDir Path directory) throws Exception {
        plugins = new QueuePlugins(TestCluster.standalone(WARM, Map.of()));
        CertificateIssuer issuer = new CertificateIssuer(directory);
        TlsIdentity company = issuer.authority("Company CA", 100);
        TlsIdentity identity = issuer.issue(company, "shop", List.of(), 50);
        try (ApiClient api = plugins.cluster().administrator()) {
            Map<String, String> rights = Map.of("ORDERS*", "PUB|SUB", "PRICES", "SUB");
            api.post(
                    "/client-users",
                    Map.of("accessKey", "shop", "secretKey", SECRET, "topics", rights));
            api.post(
                    "/client-users",
                    Map.of("accessKey", "boss", "secretKey", SECRET, "administrator", true));
            api.post("/access-control", Map.of("on", true));
            List<X509Certificate> trusted =
                    Pem.certificates(
                            api.put("/tls/mode", Map.of("mode", "enforcing"))
                                    .path("trustPem")
                                    .asText());
            api.upload(
                    "/client-certificates/authorities",
                    Files.writeString(directory.resolve("company.pem"), Pem.of(company.chain())));
            api.put("/client-certificates/mode", Map.of("mode", "required"));
            shop = TlsContexts.create(() -> Optional.of(identity), () -> trusted);
            anonymous = TlsContexts.create(Optional::empty, () -> trusted);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"openwire", "amqp"})
    void aJmsClientHasOnlyThePermissionsOfItsCertificate(String protocol) throws Exception {
        try (Connection connection = connect(protocol, shop, null)) {
            Session session = connection.createSession();
            Queue orders = session.createQueue("ORDERS." + protocol);
            session.createProducer(orders).send(session.createMessage());
            Message order = session.createConsumer(orders).receive(TestCluster.LIMIT.toMillis());
            assertEquals("shop", order.getStringProperty("JMSXUserID"));

            assertThrows(
                    JMSSecurityException.class,
                    () -> session.createProducer(null).send(session.createQueue("PRICES"), order));
            assertThrows(
                    JMSSecurityException.class,
                    () -> session.createConsumer(session.createQueue("OTHER")));
        }
        assertThrows(JMSSecurityException.class, () -> connect(protocol, shop, "boss").close());
        assertThrows(JMSException.class, () -> connect(protocol, anonymous, "boss").close());
    }

    @Test
    void aStompClientHasOnlyThePermissionsOfItsCertificate() throws Exception {
        try (StompClient client = StompClient.connect(stompSocket(shop), "1.2")) {
            client.send("/queue/ORDERS.stomp", "order");
            client.write("SUBSCRIBE", "", "id:1", "destination:/queue/ORDERS.stomp");
            assertEquals("shop", client.expectMessage("order").get("JMSXUserID"));

            client.write("SEND", "", "destination:/queue/PRICES");
            client.expectError("shop");
        }
        try (StompClient client = StompClient.connect(stompSocket(shop), "1.2")) {
            client.write("SUBSCRIBE", "", "id:1", "destination:/queue/OTHER");
            client.expectError("shop");
        }
        for (SSLContext tls : List.of(shop, anonymous)) {
            try (StompClient client = new StompClient(stompSocket(tls))) {
                client.write("CONNECT", "", "login:boss", "passcode:" + SECRET);
                client.expectError("certificate");
            }
        }
    }

    @Test
    void theStreamEndsAfterTheReceiptOfADisconnect() throws Exception {
        try (StompClient client = StompClient.connect(stompSocket(shop), "1.2")) {
            client.confirm("SUBSCRIBE", "", "id:1", "ack:auto", "destination:/queue/ORDERS.none");
            client.confirm("DISCONNECT", "");
            assertThrows(EOFException.class, client::read);
        }
    }

    @Test
    void aCertificateDoesNotLogAWebPageIn() throws Exception {
        String origin = "Origin: https://other.example";
        for (String login : List.of("note:no login", "login:shop")) {
            try (StompClient page =
                    new StompClient(new WebSocketTunnel(stompSocket(shop), origin))) {
                page.write("CONNECT", "", login);
                page.expectError("access key");
            }
        }
        try (StompClient page = new StompClient(new WebSocketTunnel(stompSocket(shop), origin))) {
            page.write("CONNECT", "", "login:boss", "passcode:wrong");
            assertFalse(page.expectError("access key").body().contains("shop"));
        }
        try (StompClient page =
                new StompClient(new WebSocketTunnel(stompSocket(anonymous), origin))) {
            page.write("CONNECT", "", "login:boss", "passcode:" + SECRET);
            page.expectError("certificate");
        }
        Socket page = new WebSocketTunnel(stompSocket(shop), origin);
        StompClient.connect(page, "1.2", "login:shop", "passcode:" + SECRET).close();
        StompClient.connect(new WebSocketTunnel(stompSocket(shop)), "1.2").close();
    }

    private static Socket stompSocket(SSLContext tls) throws IOException {
        return tls.getSocketFactory().createSocket("localhost", plugins.port("stomp"));
    }

    /** Returns a started connection, which has keys unless the user is null. */
    private static Connection connect(String protocol, SSLContext tls, String user)
            throws JMSException {
        String address = "localhost:" + plugins.port(protocol);
        ConnectionFactory factory;
        if (protocol.equals("amqp")) {
            // Qpid would prefer EXTERNAL, and not send the keys.
            String options = user == null ? "" : "?amqp.saslMechanisms=PLAIN";
            JmsConnectionFactory qpid = new JmsConnectionFactory("amqps://" + address + options);
            qpid.setSslContext(tls);
            factory = qpid;
        } else {
            SslContext context = new SslContext();
            context.setSSLContext(tls);
            SslContext.setCurrentSslContext(context);
            factory = new ActiveMQConnectionFactory("ssl://" + address);
        }
        Connection connection;
        try {
            connection = factory.createConnection(user, user == null ? null : SECRET);
        } finally {
            SslContext.setCurrentSslContext(null);
        }
        try {
            connection.start();
            return connection;
        } catch (JMSException e) {
            try (connection) {
                throw e;
            }
        }
    }
}
