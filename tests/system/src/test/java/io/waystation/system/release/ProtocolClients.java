package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQSslConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;

import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Connects clients of OpenWire, AMQP and STOMP to the site of a console, with TLS if the nodes
 * enforce it. Each method first waits until all of the site's nodes serve its protocol.
 */
record ProtocolClients(Deployment nodes, ConsoleApi api) {
    private static final String HOST = "127.0.0.1";

    Connection openWire() throws IOException, GeneralSecurityException, JMSException {
        ActiveMQConnectionFactory factory;
        if (nodes.enforcesTls()) {
            ActiveMQSslConnectionFactory secure =
                    new ActiveMQSslConnectionFactory(url("ssl", "openwire"));
            secure.setKeyAndTrustManagers(null, trustManagers(), null);
            factory = secure;
        } else {
            factory = new ActiveMQConnectionFactory(url("tcp", "openwire"));
        }
        // By default, the ids of connections and messages contain the machine's name.
        factory.setConnectionIDPrefix("ID:fixture");
        factory.setClientIDPrefix("ID:fixture");
        return factory.createConnection(ConsoleApi.USER, ConsoleApi.SECRET);
    }

    Connection amqp() throws IOException, GeneralSecurityException, JMSException {
        JmsConnectionFactory factory =
                new JmsConnectionFactory(url(nodes.enforcesTls() ? "amqps" : "amqp", "amqp"));
        if (nodes.enforcesTls()) {
            factory.setSslContext(tlsContext());
        }
        return factory.createConnection(ConsoleApi.USER, ConsoleApi.SECRET);
    }

    Stomp stomp() throws IOException, GeneralSecurityException {
        SocketFactory sockets =
                nodes.enforcesTls() ? tlsContext().getSocketFactory() : SocketFactory.getDefault();
        Stomp stomp = new Stomp(sockets.createSocket(HOST, port("stomp")));
        stomp.socket().setSoTimeout((int) Deployment.TIMEOUT.toMillis());
        stomp.write(
                "CONNECT",
                List.of(
                        "accept-version:1.2",
                        "login:" + ConsoleApi.USER,
                        "passcode:" + ConsoleApi.SECRET),
                "");
        stomp.expect("CONNECTED");
        return stomp;
    }

    private URI url(String scheme, String protocol) {
        return URI.create(scheme + "://" + HOST + ":" + port(protocol));
    }

    private int port(String protocol) {
        return nodes.awaitProtocolPorts(api, protocol).getFirst();
    }

    private SSLContext tlsContext() throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trustManagers(), null);
        return context;
    }

    private TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(nodes.directory().resolve(Fixture.AUTHORITY))) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        return factory.getTrustManagers();
    }

    /** Exchanges STOMP frames whose bodies contain no zero byte. Not thread-safe. */
    record Stomp(Socket socket) implements AutoCloseable {
        record Frame(List<String> headers, String body) {}

        void write(String command, List<String> headers, String body) throws IOException {
            String frame = command + "\n" + String.join("\n", headers) + "\n\n" + body + "\0";
            socket.getOutputStream().write(frame.getBytes(StandardCharsets.UTF_8));
        }

        Frame expect(String command) throws IOException {
            InputStream in = socket.getInputStream();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (int next = in.read(); next != 0; next = in.read()) {
                if (next < 0) {
                    throw new EOFException("The connection ended before " + command);
                }
                bytes.write(next);
            }
            String frame = bytes.toString(StandardCharsets.UTF_8).stripLeading();
            String[] parts = frame.split("\n\n", 2);
            List<String> lines = parts[0].lines().toList();
            assertEquals(command, lines.getFirst(), frame);
            return new Frame(lines.subList(1, lines.size()), parts[1]);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
