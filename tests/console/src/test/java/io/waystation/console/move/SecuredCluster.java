package io.waystation.console.move;

import static io.waystation.system.server.NodeKind.PROCESS;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.TestCluster;

import org.apache.activemq.ActiveMQSslConnectionFactory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;

import javax.net.ssl.TrustManagerFactory;

/** Three node processes that enforce TLS, with a free port for OpenWire and STOMP on each. */
final class SecuredCluster implements AutoCloseable {
    final TestCluster nodes =
            new TestCluster(
                    PROCESS, 1, "sync", Map.of("tls.mode", "enforcing", "console.tls", "false"));

    private final int firstPort = FreePorts.allocate(2 * TestCluster.NAMES.size());
    private final Path authority;

    SecuredCluster(Path directory) throws IOException {
        for (String node : TestCluster.NAMES) {
            Files.writeString(
                    nodes.home(node).resolve("etc/waystation.properties"),
                    "%nprotocol.ports = openwire@%d,stomp@%d%n".formatted(port(node), port(node) + 1),
                    StandardOpenOption.APPEND);
        }
        nodes.start().setUpAdministrator();
        authority =
                Files.writeString(directory.resolve("ca.pem"), nodes.command("n1", "tls", "ca"));
    }

    private int port(String node) {
        return firstPort + 2 * TestCluster.NAMES.indexOf(node);
    }

    /** Returns the addresses of one node. */
    Site site(String node) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        var factory =
                new ActiveMQSslConnectionFactory("failover:(ssl://localhost:" + port(node) + ")");
        factory.setKeyAndTrustManagers(null, trust.getTrustManagers(), null);
        String stompPort = Integer.toString(port(node) + 1);
        return new Site(
                factory, List.of(stompPort, authority.toString()), "wss://localhost:" + stompPort);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
