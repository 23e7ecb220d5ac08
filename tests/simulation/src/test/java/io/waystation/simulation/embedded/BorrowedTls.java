package io.waystation.simulation.embedded;

import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.internal.tls.TlsAdmin;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.transport.NodeTransport;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * Lets a site's shared name server present the certificate of one of its running nodes. It also
 * accepts plaintext, from nodes that have yet to join.
 */
public record BorrowedTls(Supplier<Stream<EmbeddedNode>> running) implements NodeTls {
    private NodeTls lender() {
        return running.get()
                .flatMap(node -> node.service(NodeTransport.class).stream())
                .map(NodeTransport::tls)
                .filter(NodeTls::isEnabled)
                .findFirst()
                .orElse(NodeTls.disabled());
    }

    @Override
    public boolean isEnabled() {
        return lender().isEnabled();
    }

    @Override
    public boolean isEnforced() {
        return false;
    }

    @Override
    public SSLContext context() {
        return lender().context();
    }

    @Override
    public Optional<TlsIdentity> identity() {
        return lender().identity();
    }

    @Override
    public Supplier<TlsFiles.Content> watch(String setting, TlsFiles files) {
        return lender().watch(setting, files);
    }

    @Override
    public TlsAdmin admin() {
        return lender().admin();
    }

    @Override
    public List<X509Certificate> trusted() {
        return List.of();
    }

    @Override
    public void reportRoutes(Supplier<RouteEncryption> source) {}
}
