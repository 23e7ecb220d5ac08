package io.waystation.management.core.outbound;

import io.waystation.controller.KeyValues;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.ManagementException;

import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * How this site reaches outside services. Immutable.
 *
 * @param password the proxy's; empty if it has none, or if this node cannot decrypt it
 * @param authorities the company's CA certificates as PEM; may be empty
 */
public record Outbound(HttpProxy proxy, String password, String authorities) {
    /** The defaults of the Java runtime. */
    public static final Outbound NONE = new Outbound(HttpProxy.NONE, "", "");

    /** Returns the stored settings. */
    public static Outbound in(KeyValues shared) {
        return StoredOutbound.read(shared);
    }

    /**
     * Returns the TLS context for a service. Its user must enable the host name check.
     *
     * @param ownAuthorities the only CAs to trust, as PEM; empty for those of the company and the
     *     Java runtime
     * @throws ManagementException INVALID if they cannot be read
     */
    public SSLContext tls(String ownAuthorities) {
        return tls(ownAuthorities, Optional.empty());
    }

    /** Like {@link #tls(String)}, for a service that may require a client certificate. */
    public SSLContext tls(String ownAuthorities, Optional<TlsIdentity> identity) {
        return ownAuthorities.isEmpty()
                ? ClientTls.alsoTrusting(Pem.certificates(authorities), identity)
                : ClientTls.trusting(ClientTls.authorities(ownAuthorities), identity);
    }

    /**
     * Returns a new client, which the caller must close. It trusts the same CAs as {@link #tls}.
     */
    public OutboundHttp http(String ownAuthorities) {
        return new OutboundHttp(proxy, password, tls(ownAuthorities));
    }

    /** Describes the settings for the audit log, without the password. */
    @Override
    public String toString() {
        return "proxy=%s user=%s bypass=%s authorities=%s"
                .formatted(
                        proxy.url(), proxy.user(), proxy.bypass(), ClientTls.describe(authorities));
    }
}
