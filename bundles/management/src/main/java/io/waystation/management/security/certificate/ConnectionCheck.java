package io.waystation.management.security.certificate;

import io.waystation.internal.certificate.CertificateCheck;
import io.waystation.internal.certificate.PresentedCertificate;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Applies a node's current rules to one connection. It takes the certificates from the TLS session,
 * not from the handshake, so a resumed session is checked like a new one.
 */
final class ConnectionCheck implements CertificateCheck {
    private final NodeCertificates node;
    private final boolean usesTls;
    private final boolean wasRequested;
    private final List<X509Certificate> chain;
    private volatile PresentedCertificate presented;

    // The last successful verification, which holds until the rules change or the chain expires.
    private @Nullable CertificatePolicy verifiedBy;
    private Instant expiry = Instant.MIN;
    private String user = "";

    ConnectionCheck(NodeCertificates node, @Nullable SSLEngine engine) {
        this.node = node;
        usesTls = engine != null;
        wasRequested = engine != null && engine.getWantClientAuth();
        chain = engine != null && wasRequested ? chain(engine) : List.of();
        presented =
                usesTls && !wasRequested ? PresentedCertificate.UNKNOWN : PresentedCertificate.NONE;
    }

    private static List<X509Certificate> chain(SSLEngine engine) {
        try {
            return Stream.of(engine.getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    @Override
    public String authenticate() throws SSLException {
        NodeCertificates.Rules rules = node.rules();
        CertificateMode mode = rules.policy().mode();
        if (mode == CertificateMode.OFF || (mode == CertificateMode.OPTIONAL && chain.isEmpty())) {
            return "";
        }
        if (chain.isEmpty()) {
            throw missing();
        }
        if (rules.isNode(chain.getFirst())) {
            presented = new PresentedCertificate(PresentedCertificate.Kind.NODE, "");
            return "";
        }
        Instant now = node.now();
        if (!rules.policy().equals(verifiedBy)
                || now.isAfter(expiry)
                || !(user.isEmpty() || node.isUser(user))) {
            verify(rules.policy(), now);
        }
        return user;
    }

    private SSLException missing() {
        if (!usesTls) {
            return new SSLPeerUnverifiedException(
                    "a client certificate is required, but the connection does not use TLS");
        }
        return wasRequested
                ? new SSLPeerUnverifiedException(
                        "a client certificate is required, but none from a trusted client CA was"
                                + " presented")
                : new SSLException(
                        "a client certificate is now required, so the client must reconnect");
    }

    private void verify(CertificatePolicy policy, Instant now) throws SSLPeerUnverifiedException {
        try {
            CertificatePolicy.Accepted accepted = policy.verify(chain, now, node::isUser);
            user = accepted.user();
            expiry = accepted.expiry();
            verifiedBy = policy;
            presented =
                    new PresentedCertificate(
                            PresentedCertificate.Kind.CLIENT,
                            CertificateText.subject(chain.getFirst()));
        } catch (CertificateRefusal e) {
            throw new SSLPeerUnverifiedException(
                    "the client certificate failed the %s check: %s"
                            .formatted(e.step().label(), e.getMessage()));
        }
    }

    @Override
    public PresentedCertificate presented() {
        return presented;
    }
}
