package io.waystation.transport.tls;

import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The TLS identity (certificate and private key) and the trusted CAs that the operator configured
 * for this node. Both are optional.
 */
record ConfiguredKeys(@Nullable TlsIdentity identity, List<X509Certificate> trust) {
    private static final String SETTING = NodeReport.CONFIGURED;

    static WatchedFiles<ConfiguredKeys> watch(TlsSetup setup, InstantSource clock) {
        TlsFiles files = setup.certificate();
        List<Path> paths = new ArrayList<>(files == null ? List.of() : files.paths());
        if (setup.trust() != null) {
            paths.add(setup.trust());
        }
        Supplier<ConfiguredKeys> load = () -> read(files, setup.trust(), clock.instant());
        return new WatchedFiles<>(
                paths,
                load,
                load,
                keys ->
                        files == null || keys.identity == null
                                ? Optional.empty()
                                : files.rejection(SETTING, keys.identity, setup.requiredHosts()));
    }

    private static ConfiguredKeys read(
            @Nullable TlsFiles files, @Nullable Path trustFile, Instant now) {
        List<X509Certificate> trust =
                trustFile == null ? List.of() : TlsFiles.readCertificates("tls.trust", trustFile);
        if (files == null) {
            return new ConfiguredKeys(null, trust);
        }
        TlsIdentity identity = files.read(SETTING).identity();
        String source = SETTING + " " + files.certificate();
        identity.requireValid(source, now);
        Check.input(
                !identity.key().getAlgorithm().equals("DSA"),
                Text.of(
                        "TLS_KEY_DSA",
                        "{0}: TLS 1.3 does not support DSA: use an RSA or EC key",
                        source));
        ConfiguredKeys keys = new ConfiguredKeys(identity, trust);
        keys.rejection(identity.chain())
                .ifPresent(reason -> {
                    throw new WaystationException(
                            WaystationException.Category.ERROR, Text.concat(source, " ", reason));
                });
        return keys;
    }

    /**
     * Returns the reason for rejecting a peer's certificate chain, if any. If this node has both a
     * configured certificate and trusted CAs, every peer's certificate must be issued by one of
     * those CAs.
     */
    Optional<Text> rejection(List<X509Certificate> chain) {
        if (identity == null || trust.isEmpty()) {
            return Optional.empty();
        }
        if (chain.isEmpty()) {
            return Optional.of(
                    Text.of(
                            "TLS_PEER_WITHOUT_CERTIFICATE",
                            "has no certificate, but tls.trust requires one: set tls.certificate on"
                                    + " that node"));
        }
        try {
            // Validate every peer's certificate as a server certificate, because many CAs do not
            // issue certificates for client authentication.
            TlsContexts.trustManager(() -> trust)
                    .checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of(
                    Text.of(
                            "TLS_NOT_TRUSTED",
                            "is not accepted by tls.trust (issuer {0}; {1}): add the issuer to"
                                    + " tls.trust, or replace the certificate",
                            chain.getFirst().getIssuerX500Principal(),
                            Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        }
    }
}
