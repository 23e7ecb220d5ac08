package io.waystation.system.tls;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.wire.RawConnection;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLSocket;

/** Tests clients of a node that enforces TLS with a certificate from an external CA. */
class ClientTlsTest {
    @TempDir static Path directory;
    private static TlsIdentity company;
    private static Path authorities;
    private static Path keyStore;
    private static MessageServer node;

    @BeforeAll
    static void start() throws IOException {
        company = new CertificateIssuer(directory).authority("Company CA", 100);
        authorities = Files.writeString(directory.resolve("ca.pem"), Pem.of(company.chain()));
        keyStore = directory.resolve("node.p12");
        issue("first");
        node = node(Files.writeString(directory.resolve("password"), "secret\n"));
        node.start();
    }

    private static MessageServer node(Path passwordFile) {
        return ServerKind.WAYSTATION.create(
                ServerSettings.defaults()
                        .with(
                                List.of(
                                        "node.roles=nameserver,broker",
                                        "tls.mode=enforcing",
                                        "tls.certificate=" + keyStore,
                                        "tls.passwordFile=" + passwordFile)));
    }

    private static void issue(String name) throws IOException {
        Files.write(
                keyStore,
                new CertificateIssuer(directory)
                        .issue(company, name, List.of("127.0.0.1"), 50)
                        .pkcs12("node", "secret"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"V4_9_8", "V5_5_0"})
    void rocketMqClientsSendAndReceive(ClientVersion version) throws Exception {
        assertContains("received 1", RocketTlsClient.run(version, node.nameServer(), authorities));
    }

    @Tag("full")
    @Tag("clients")
    @ParameterizedTest
    @EnumSource(names = {"V4_9_8", "V5_5_0"})
    void rocketMqClientsVerifyTheCertificate(ClientVersion version) throws Exception {
        Path other =
                Files.writeString(
                        directory.resolve("other.pem"),
                        Pem.of(new CertificateIssuer(directory).authority("Other CA", 1).chain()));
        assertContains("failed: ", RocketTlsClient.run(version, node.nameServer(), other));
    }

    @Test
    void bothPortsRefusePlaintext() {
        for (String address : List.of(node.nameServer(), node.brokerAddress())) {
            try (RawConnection connection = RawConnection.open(address)) {
                assertThrows(
                        UncheckedIOException.class,
                        () -> connection.call(106, Map.of(), ""),
                        address);
            }
        }
    }

    @Test
    void theCommandLineConnectsOrExplainsWhyNot() {
        Outcome local =
                CommandLine.runOnNode(
                        node.directory(), "topic", "create", "secured", "--timeout=60");
        assertEquals(0, local.code(), local::err);
        assertContains("secured", listTopics(node.nameServer(), "--ca=" + authorities).out());

        assertContains("may require TLS", listTopics(node.nameServer(), "--json").err());
        assertContains("certificate was rejected", listTopics(node.nameServer(), "--tls").err());
        assertContains(
                "localhost found",
                listTopics(
                                node.nameServer().replace("127.0.0.1", "localhost"),
                                "--ca=" + authorities)
                        .err());
        assertContains(
                "Cannot read trusted certificates",
                listTopics(node.nameServer(), "--ca=" + directory.resolve("password")).err());
    }

    private static Outcome listTopics(String nameServer, String option) {
        return CommandLine.runInProcess("topic", "list", "--nameserver=" + nameServer, option);
    }

    @Test
    void aProducerContinuesWhileTheCertificateIsReplaced() throws IOException {
        try (Waystation client =
                        Waystation.connect(
                                ClientOptions.of(node.nameServer())
                                        .tls(TlsOptions.trusting(authorities))
                                        .connectTimeoutMs(60_000)
                                        .callTimeoutMs(60_000));
                Producer producer = client.producer(ProducerOptions.group("P"))) {
            producer.send(Message.of("rotation", "before"));

            issue("second");

            await().atMost(Duration.ofMinutes(1))
                    .until(ClientTlsTest::brokerSubject, "CN=second"::equals);
            producer.send(Message.of("rotation", "x".repeat(3_000_000)));
        }
    }

    private static String brokerSubject() throws IOException {
        URI address = URI.create("//" + node.brokerAddress());
        try (SSLSocket socket =
                (SSLSocket)
                        TlsContexts.create(Optional::empty, company::chain)
                                .getSocketFactory()
                                .createSocket(address.getHost(), address.getPort())) {
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    @Test
    @Tag("full")
    @Tag("clients")
    void aWrongPasswordStopsTheStartAndCreatesNothing() throws IOException {
        try (MessageServer refused = node(Files.writeString(directory.resolve("wrong"), "other"))) {
            assertContains(
                    "(tls.passwordFile): correct its first line",
                    assertThrows(IllegalStateException.class, refused::start).getMessage());
            assertEquals(
                    1,
                    refused.logTail()
                            .lines()
                            .filter(line -> line.matches(".* (WARN|ERROR) .*"))
                            .count(),
                    refused::logTail);
            assertFalse(Files.exists(refused.directory().resolve("data/tls")));
        }
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
