package io.waystation.internal.certificate;

import io.waystation.internal.tls.NodeTls;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** The rules outside a node, as in unit tests: no certificate is requested. */
enum NoClientCertificates implements ClientCertificates, CertificateCheck {
    INSTANCE;

    @Override
    public Optional<SSLContext> serverContext(NodeTls tls) {
        return Optional.empty();
    }

    @Override
    public SSLContext clientContext(NodeTls tls) {
        return tls.context();
    }

    @Override
    public CertificateCheck check(@Nullable SSLEngine engine) {
        return this;
    }

    @Override
    public Runnable onChange(Runnable listener) {
        return () -> {};
    }

    @Override
    public String authenticate() {
        return "";
    }

    @Override
    public PresentedCertificate presented() {
        return PresentedCertificate.NONE;
    }
}
