package io.waystation.internal.tls;

import org.jspecify.annotations.Nullable;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A key manager that presents the key and certificate chain that are current when a handshake
 * starts. Thread-safe.
 */
final class RotatingKeys extends X509ExtendedKeyManager {
    private final Supplier<Optional<TlsIdentity>> current;

    /**
     * The current and previous identities by alias. A handshake fetches key and chain separately,
     * so the previous identity must stay available.
     */
    private final Map<String, TlsIdentity> byAlias = new HashMap<>();

    private long generation;

    RotatingKeys(Supplier<Optional<TlsIdentity>> current) {
        this.current = current;
    }

    private synchronized @Nullable String choose(String... keyTypes) {
        TlsIdentity identity = current.get().orElse(null);
        if (identity == null || !Arrays.asList(keyTypes).contains(identity.key().getAlgorithm())) {
            return null;
        }
        if (!identity.equals(byAlias.get(Long.toString(generation)))) {
            byAlias.remove(Long.toString(generation - 1));
            byAlias.put(Long.toString(++generation), identity);
        }
        return Long.toString(generation);
    }

    @Override
    public synchronized X509Certificate @Nullable [] getCertificateChain(String alias) {
        TlsIdentity identity = byAlias.get(alias);
        return identity == null ? null : identity.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public synchronized @Nullable PrivateKey getPrivateKey(String alias) {
        TlsIdentity identity = byAlias.get(alias);
        return identity == null ? null : identity.key();
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal[] issuers, Socket socket) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return choose(keyType);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal[] issuers, SSLEngine engine) {
        return choose(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return Stream.ofNullable(choose(keyType)).toArray(String[]::new);
    }
}
