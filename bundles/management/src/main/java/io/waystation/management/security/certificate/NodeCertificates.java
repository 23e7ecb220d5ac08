package io.waystation.management.security.certificate;

import io.waystation.controller.KeyValues;
import io.waystation.internal.certificate.CertificateCheck;
import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509TrustManager;

/**
 * The rules for client certificates on this node. Its owner passes it the node's cached copy of the
 * shared key-values before any client port opens, and each later version. Thread-safe.
 */
public final class NodeCertificates implements ClientCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);
    private static final Duration EXPIRY_WARNING = Duration.ofDays(30);

    private final InstantSource clock;
    private final Predicate<String> isUser;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Rules rules =
            new Rules(
                    Map.of(),
                    CertificatePolicy.withoutTrust(CertificateMode.OFF),
                    Optional.empty());

    // A context caches TLS sessions, so it is kept as long as what it announces is unchanged.
    private volatile @Nullable Context server;
    private volatile @Nullable Context client;

    /**
     * The rules in force.
     *
     * @param node the certificate that all nodes present on their own connections
     */
    record Rules(Map<String, String> stored, CertificatePolicy policy, Optional<TlsIdentity> node) {
        boolean isNode(X509Certificate certificate) {
            return node.isPresent() && node.get().certificate().equals(certificate);
        }

        @Override
        public String toString() {
            return "Rules[" + policy.mode() + "]";
        }
    }

    private record Context(NodeTls tls, List<X509Certificate> certificates, SSLContext ssl) {
        boolean isFor(NodeTls otherTls, List<X509Certificate> others) {
            return tls.equals(otherTls) && certificates.equals(others);
        }
    }

    /**
     * Creates rules that are off.
     *
     * @param isUser tests whether a client user exists; must not block
     */
    public NodeCertificates(InstantSource clock, Predicate<String> isUser) {
        this.clock = clock;
        this.isUser = isUser;
    }

    /** Applies the shared key-values, and has open connections checked against them. */
    public synchronized void apply(Map<String, String> shared) {
        Map<String, String> stored = StoredCertificates.of(shared);
        CertificateMode before = rules.policy.mode();
        if (!stored.equals(rules.stored)) {
            rules = decode(stored);
        }
        CertificateMode mode = rules.policy.mode();
        if (mode != before) {
            LOG.info("Client certificates are {}", mode.label());
        }
        // The listeners also run if only the client users have changed.
        if (mode != CertificateMode.OFF || before != CertificateMode.OFF) {
            listeners.forEach(Runnable::run);
        }
    }

    private static Rules decode(Map<String, String> stored) {
        KeyValues values = new KeyValues(0, stored, List.of());
        Optional<TlsIdentity> node = Optional.empty();
        try {
            node = StoredCertificates.nodePem(values).map(TlsIdentity::parse);
            return new Rules(stored, StoredCertificates.policy(values), node);
        } catch (RuntimeException e) {
            LOG.error(
                    "The rules for client certificates are damaged, so none is accepted: {}",
                    e.getMessage());
            return new Rules(
                    stored, CertificatePolicy.withoutTrust(StoredCertificates.mode(stored)), node);
        }
    }

    Rules rules() {
        return rules;
    }

    Instant now() {
        return clock.instant();
    }

    boolean isUser(String name) {
        return isUser.test(name);
    }

    @Override
    public Optional<SSLContext> serverContext(NodeTls tls) {
        CertificatePolicy policy = rules.policy;
        if (policy.mode() == CertificateMode.OFF) {
            return Optional.empty();
        }
        Context current = server;
        if (current == null || !current.isFor(tls, policy.authorities())) {
            current =
                    new Context(
                            tls,
                            policy.authorities(),
                            TlsContexts.create(
                                    tls::identity, new DeferredTrust(policy.authorities())));
            server = current;
        }
        return Optional.of(current.ssl);
    }

    @Override
    public SSLContext clientContext(NodeTls tls) {
        Optional<TlsIdentity> node = rules.node;
        List<X509Certificate> chain = node.map(TlsIdentity::chain).orElse(List.of());
        Context current = client;
        if (current == null || !current.isFor(tls, chain)) {
            current = new Context(tls, chain, TlsContexts.create(() -> node, tls::trusted));
            client = current;
        }
        return current.ssl;
    }

    /**
     * Returns a new context that verifies a server as an application does. It has no session to
     * resume, so its first handshake checks the server's current certificate.
     */
    public SSLContext strictClientContext(NodeTls tls) {
        return TlsContexts.create(() -> rules.node, TlsContexts.strictTrustManager(tls::trusted));
    }

    @Override
    public CertificateCheck check(@Nullable SSLEngine engine) {
        return new ConnectionCheck(this, engine);
    }

    @Override
    public Runnable onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /**
     * Returns whether certificates are on, but this node lacks the CAs or the nodes' certificate.
     */
    private boolean areMissing() {
        Rules current = rules;
        return current.policy.mode() != CertificateMode.OFF
                && (current.policy.authorities().isEmpty() || current.node.isEmpty());
    }

    /** Returns the alarms about missing rules or issuers, outdated lists and expiring CAs. */
    public List<ReplicaAlarm> alarms() {
        Rules current = rules;
        if (current.policy.mode() == CertificateMode.OFF) {
            return List.of();
        }
        Instant now = now();
        List<ReplicaAlarm> alarms = new ArrayList<>();
        if (areMissing()) {
            alarms.add(
                    new ReplicaAlarm(
                            "CLIENT_CERTIFICATES_MISSING",
                            "",
                            0,
                            "Client certificates are on, but this node lacks the trusted CAs or the"
                                + " nodes' own certificate. A cluster node fetches them from the"
                                + " controller. Otherwise add the CAs and set the mode again, or"
                                + " turn it off"));
        }
        for (RevocationList list : current.policy.lists()) {
            if (list.isOutdated(now.toEpochMilli())) {
                alarms.add(
                        new ReplicaAlarm(
                                "CLIENT_CRL_OUTDATED",
                                list.id(),
                                0,
                                "The revocation list of %s has been outdated since %s, so later revocations do not apply. Upload the current list"
                                        .formatted(
                                                list.issuer(),
                                                Instant.ofEpochMilli(list.nextUpdateMs()))));
            }
        }
        for (X509Certificate authority : current.policy.authorities()) {
            String id = ClientCertificateStatus.Authority.id(authority);
            current.policy
                    .missingIssuer(authority, now)
                    .map(text ->
                            new ReplicaAlarm("CLIENT_CA_ISSUER_MISSING", id, 0, text.toString()))
                    .ifPresent(alarms::add);
            Instant expiry = authority.getNotAfter().toInstant();
            if (now.plus(EXPIRY_WARNING).isAfter(expiry)) {
                alarms.add(
                        new ReplicaAlarm(
                                "CLIENT_CA_EXPIRES",
                                id,
                                0,
                                "The client CA %s is valid only until %s. Add its successor, then remove it"
                                        .formatted(CertificateText.subject(authority), expiry)));
            }
        }
        return alarms;
    }

    /**
     * Names the trusted CAs to clients, and leaves the decision to {@link ConnectionCheck}. The
     * handshake still proves that the client has the certificate's key.
     */
    private record DeferredTrust(List<X509Certificate> authorities) implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            // No request is served before the connection has been checked.
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType)
                throws CertificateException {
            throw new CertificateException("This context is only for servers");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authorities.toArray(X509Certificate[]::new);
        }
    }
}
