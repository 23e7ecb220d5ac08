package io.waystation.gateway.port;

import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * The TLS of protocol ports. They accept TLS even while the node's TLS is off, because many clients
 * use it by default. A node without a certificate then presents a self-signed one, which is created
 * for the first such client and kept. Thread-safe; no method blocks.
 */
public final class PortTls {
    /** The file in the data directory that holds the self-signed certificate and its key. */
    public static final String FILE = "protocol-tls.pem";

    private static final Logger LOG = LoggerFactory.getLogger(PortTls.class);
    private static final int VALID_DAYS = 3_650;
    private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};

    private final NodeTls node;
    private final ClientCertificates clients;
    private final Path data;
    private final String name;
    private final List<String> hosts;
    private @Nullable CompletableFuture<SSLContext> selfSigned;

    /**
     * Creates the TLS of a node's protocol ports.
     *
     * @param data the node's data directory
     * @param name the subject of a self-signed certificate
     * @param hosts the names and addresses in a self-signed certificate
     */
    public PortTls(
            NodeTls node, ClientCertificates clients, Path data, String name, List<String> hosts) {
        this.node = node;
        this.clients = clients;
        this.data = data;
        this.name = name;
        this.hosts = hosts;
    }

    boolean isEnforced() {
        return node.isEnforced();
    }

    /** Returns a server engine with the current certificate. The future completes on any thread. */
    CompletableFuture<SSLEngine> engine(List<String> applicationProtocols) {
        boolean hasCertificate = node.identity().isPresent();
        Optional<SSLContext> requesting =
                hasCertificate ? clients.serverContext(node) : Optional.empty();
        CompletableFuture<SSLContext> context =
                hasCertificate
                        ? CompletableFuture.completedFuture(requesting.orElseGet(node::context))
                        : selfSigned();
        return context.thenApply(ready -> {
            SSLEngine engine = ready.createSSLEngine();
            engine.setUseClientMode(false);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setProtocols(VERSIONS);
            parameters.setWantClientAuth(requesting.isPresent());
            parameters.setApplicationProtocols(applicationProtocols.toArray(String[]::new));
            engine.setSSLParameters(parameters);
            return engine;
        });
    }

    private synchronized CompletableFuture<SSLContext> selfSigned() {
        if (selfSigned == null || selfSigned.isCompletedExceptionally()) {
            selfSigned =
                    CompletableFuture.supplyAsync(
                                    this::loadOrCreate,
                                    task ->
                                            Thread.ofPlatform()
                                                    .daemon()
                                                    .name("protocol-certificate")
                                                    .start(task))
                            .thenApply(identity ->
                                    TlsContexts.create(
                                            () -> Optional.of(identity),
                                            List::<java.security.cert.X509Certificate>of));
        }
        return selfSigned;
    }

    private TlsIdentity loadOrCreate() {
        Path file = data.resolve(FILE);
        try {
            if (Files.exists(file)) {
                TlsIdentity stored = TlsIdentity.parse(Files.readString(file));
                stored.requireValid(FILE, java.time.Instant.now());
                return stored;
            }
        } catch (IOException | WaystationException e) {
            LOG.warn("Replacing {}: {}", file, e.getMessage());
        }
        TlsIdentity created = new CertificateIssuer(data).selfSigned(name, hosts, VALID_DAYS);
        try {
            DurableFiles.replace(
                    file,
                    created.pem(),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            LOG.info("Created the self-signed certificate {} for protocol ports", file);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn(
                    "Cannot write {}, so the certificate changes at the next start: {}",
                    file,
                    e.toString());
        }
        return created;
    }
}
