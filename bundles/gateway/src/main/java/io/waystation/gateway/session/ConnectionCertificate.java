package io.waystation.gateway.session;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.certificate.CertificateCheck;
import io.waystation.internal.certificate.PresentedCertificate;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.RequestSignature;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The client certificate of a connection to a protocol plugin. Confined to the connection's thread,
 * except for {@link #presented}.
 */
public final class ConnectionCertificate {
    /** How long a refused client stays connected, so that its first calls can return the reason. */
    private static final long REFUSAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final ClientAccess access;
    private volatile @Nullable CertificateCheck check;
    private String user = "";
    private String refusal = "";
    private long closeAtNs;

    ConnectionCertificate(ClientAccess access) {
        this.access = access;
    }

    /**
     * Checks a new connection.
     *
     * @param engine the engine after the TLS handshake; null for plaintext
     */
    public void open(@Nullable SSLEngine engine) {
        CertificateCheck created = access.certificates().check(engine);
        check = created;
        try {
            user = created.authenticate();
        } catch (SSLException e) {
            refusal = String.valueOf(e.getMessage());
            closeAtNs =
                    System.nanoTime() + (e instanceof SSLPeerUnverifiedException ? REFUSAL_NS : 0);
        }
    }

    /** Returns why the connection must be closed now, or an empty string. Call it periodically. */
    public String recheck() {
        if (!refusal.isEmpty()) {
            return System.nanoTime() - closeAtNs >= 0 ? refusal : "";
        }
        CertificateCheck current = check;
        try {
            return current == null || current.authenticate().equals(user)
                    ? ""
                    : "its certificate no longer identifies the same client user";
        } catch (SSLException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /**
     * Returns the user of a request that the certificate authenticates, or null if its signature
     * must do that.
     *
     * @throws ProtocolException {@code UNAUTHENTICATED} if the connection is refused, or if the
     *     signature names another user
     */
    @Nullable ClientRights user(@Nullable RequestSignature signature) {
        if (!refusal.isEmpty()) {
            throw new ProtocolException(Reason.UNAUTHENTICATED, refusal);
        }
        if (user.isEmpty()) {
            return null;
        }
        AccessRules rules = access.rules();
        if (signature == null || !rules.isOn()) {
            return rules.users().get(user);
        }
        if (!signature.accessKey().equals(user)) {
            throw new ProtocolException(
                    Reason.UNAUTHENTICATED,
                    "the client certificate belongs to client user "
                            + user
                            + ", but the access key does not");
        }
        return null;
    }

    /** Returns what the client has presented. Thread-safe. */
    public PresentedCertificate presented() {
        CertificateCheck current = check;
        return current == null ? PresentedCertificate.UNKNOWN : current.presented();
    }

    boolean identifiesUser() {
        return !user.isEmpty();
    }
}
