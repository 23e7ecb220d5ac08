package io.waystation.apiclient;

import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.wire.net.TlsOptions;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * The TLS trust configuration for command-line tools that run on a node's machine. It trusts the
 * certificates in the given node data directories. The certificate files are read for each
 * connection, because they change while a node runs. Thread-safe.
 */
public record LocalTrust(List<Path> dataDirectories) {
    private static final String CLUSTER = "tls/local-trust.pem";

    /** Returns the trust configuration for the node with the given data directory. */
    public static LocalTrust of(Path dataDirectory) {
        return new LocalTrust(List.of(dataDirectory));
    }

    /**
     * Returns the TLS options for connections to name servers and brokers. Connections use TLS as
     * long as any node has it enabled, and present the nodes' client certificate if there is one.
     */
    public TlsOptions clientTls() {
        return TlsOptions.dynamic(
                () -> !existing(CLUSTER).isEmpty(),
                () -> false,
                () -> TlsContexts.create(this::nodeIdentity, () -> certificates(CLUSTER)));
    }

    private Optional<TlsIdentity> nodeIdentity() {
        return existing(
                        "../etc/" + ClientCertificates.NODE_FILE,
                        "../" + ClientCertificates.NODE_FILE)
                .stream()
                .findFirst()
                .map(file -> new TlsFiles(file, null, null).read("The node's file").identity());
    }

    SSLContext api() {
        return TlsContexts.create(
                Optional::empty,
                () -> certificates("tls/presented.pem", "console-tls/certificate.pem"));
    }

    private List<X509Certificate> certificates(String... names) {
        return existing(names).stream()
                .flatMap(file -> TlsFiles.readCertificates("The node's file", file).stream())
                .toList();
    }

    private List<Path> existing(String... names) {
        return dataDirectories.stream()
                .flatMap(data -> Stream.of(names).map(name -> data.resolve(name).normalize()))
                .filter(Files::isReadable)
                .toList();
    }
}
