package io.waystation.management.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.management.core.state.SecretFile;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;

import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Keeps clients out of a node that listens beyond loopback, until an operator has chosen between
 * keys and anonymous access. Thread-safe and non-blocking.
 */
public final class NetworkGuard {
    static final String REFUSAL =
            "This node listens on a network, and refuses clients until an operator has chosen who"
                    + " may connect. To require keys, run 'waystation setup', or 'waystation"
                    + " client-user create' and 'waystation client-user access-control on'. To"
                    + " admit anyone, run 'waystation client-user access-control off', or set"
                    + " access.anonymous = true";

    private final boolean isExposed;
    private final boolean isAnonymous;
    private final ClusterFeatures features;
    private final Supplier<List<String>> clusterSecrets;
    private final String randomKey = SecretFile.random();
    private volatile boolean isStored;

    /**
     * Creates a guard that assumes no stored choice.
     *
     * @param isExposed whether the client ports listen beyond loopback
     * @param isAnonymous the setting {@code access.anonymous}
     */
    NetworkGuard(
            boolean isExposed,
            boolean isAnonymous,
            ClusterFeatures features,
            Supplier<List<String>> clusterSecrets) {
        this.isExposed = isExposed;
        this.isAnonymous = isAnonymous;
        this.features = features;
        this.clusterSecrets = clusterSecrets;
    }

    void setStored(boolean isStored) {
        this.isStored = isStored;
    }

    /** Returns whether the client ports listen beyond loopback. */
    public boolean isExposed() {
        return isExposed;
    }

    /** Returns whether this node's settings admit anyone while the cluster stores no choice. */
    public boolean isAnonymous() {
        return isAnonymous;
    }

    /**
     * Returns whether the installation was upgraded, and stays open until the finalization asks. A
     * node that has not joined its cluster yet has no cluster id, and stays closed.
     */
    public boolean isUpgrading() {
        return !features.isEnabled(FeatureLevel.V7) && features.clusterId().isPresent();
    }

    /** Returns whether this node refuses clients for lack of a choice. */
    public boolean isClosed() {
        return isExposed && !isStored && !isAnonymous && !isUpgrading();
    }

    /** Returns whether this node or one of its peers may be closed, so that requests need a key. */
    boolean needsKey() {
        return !isStored && (isExposed || !clusterSecret().isEmpty());
    }

    /**
     * Returns the secret key of the nodes until the cluster has stored one. It is derived from the
     * cluster secret, so that the nodes agree on it before the controller has a leader.
     */
    String provisionalKey() {
        String secret = clusterSecret();
        if (secret.isEmpty()) {
            return randomKey;
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), mac.getAlgorithm()));
            return HexFormat.of().formatHex(mac.doFinal("provisional node key".getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC-SHA256 is part of every Java runtime", e);
        }
    }

    private String clusterSecret() {
        return clusterSecrets.get().stream().findFirst().orElse("");
    }
}
