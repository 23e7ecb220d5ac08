package io.waystation.internal.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/** The always-disabled TLS service that is used outside a node, as in unit tests. */
enum DisabledTls implements NodeTls {
    INSTANCE;

    @Override
    public boolean isEnabled() {
        return false;
    }

    @Override
    public boolean isEnforced() {
        return false;
    }

    @Override
    public SSLContext context() {
        return TlsContexts.create(Optional::empty, List::of);
    }

    @Override
    public Optional<TlsIdentity> identity() {
        return Optional.empty();
    }

    @Override
    public Supplier<TlsFiles.Content> watch(String setting, TlsFiles files) {
        TlsFiles.Content content = files.read(setting);
        return () -> content;
    }

    @Override
    public TlsAdmin admin() {
        throw TlsErrors.of("This transport does not support TLS");
    }

    @Override
    public List<X509Certificate> trusted() {
        return List.of();
    }

    @Override
    public void reportRoutes(Supplier<RouteEncryption> source) {}
}
