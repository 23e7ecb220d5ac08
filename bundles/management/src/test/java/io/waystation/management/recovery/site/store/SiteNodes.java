package io.waystation.management.recovery.site.store;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ControllerState;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Verdict;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.ManualSubscription;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.settings.Scope;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;

/**
 * The nodes of one site and their controller's key-value store. A node receives a snapshot only
 * when it refreshes.
 */
final class SiteNodes implements KeyValueCache.Source, ClusterFeatures, AutoCloseable {
    volatile KeyValues store = new KeyValues(1, Map.of("account.admin", "x"), List.of());
    volatile boolean isJoining;
    volatile String cluster = "first";
    volatile long nowMs = 1_000;
    boolean hasLeader = true;
    boolean isStandalone;

    /** The key store of the nodes that start from now on; null if it is missing. */
    String keyStore;

    private final Path directory;
    private final Map<String, NodeSites> running = new HashMap<>();
    private long requests;

    SiteNodes(Path directory, TlsIdentity key) {
        this.directory = directory;
        keyStore = key.pem();
    }

    /** Starts or restarts a node with the given lines in its settings file. */
    NodeSites start(String name, String... lines) throws IOException {
        Optional.ofNullable(running.remove(name)).ifPresent(NodeSites::close);
        Path data = copies(name).getFirst().getParent();
        Files.writeString(data.resolveSibling("password"), "");
        Files.deleteIfExists(data.resolveSibling("key"));
        if (keyStore != null) {
            Files.writeString(data.resolveSibling("key"), keyStore);
        }
        Map<String, Object> settings = new HashMap<>();
        SettingsCatalog.of(Scope.NODE)
                .forEach(setting -> settings.put(setting.key(), setting.valueIn(Map.of())));
        settings.put("data.folder", data.toString());
        settings.put("dr.tls.keystore", "key");
        settings.put("dr.tls.passwordFile", "password");
        for (String line : lines) {
            String[] parts = line.split("=", 2);
            settings.put(parts[0], SettingsCatalog.get(parts[0]).parse(parts[1]));
        }
        running.put(
                name,
                new NodeSites(
                        settings,
                        this,
                        NodeTls.disabled(),
                        isStandalone ? Optional.empty() : Optional.of(this),
                        () -> Instant.ofEpochMilli(nowMs),
                        SecretCipher.disabled()));
        return running.get(name);
    }

    /** Returns the paths of a node's copies, and creates their directories. */
    List<Path> copies(String name) throws IOException {
        Path home = directory.resolve(name);
        return List.of(
                Files.createDirectories(home.resolve("data")).resolve(SiteConfigurations.FILE),
                Files.createDirectories(home.resolve("etc")).resolve(SiteConfigurations.FILE));
    }

    @Override
    public Subscription subscribe(MetadataListener listener) {
        return new ManualSubscription(
                listener,
                () -> {
                    if (!hasLeader) {
                        throw new ManagementException(Reason.FAILED, "No voter leads");
                    }
                    return ControllerState.EMPTY.with(store);
                });
    }

    @Override
    public boolean change(long seenRevision, Map<String, String> changes) {
        KeyValues.Result result =
                store.apply(new ChangeKeyValues(++requests, seenRevision, changes));
        store = result.keyValues();
        return result.verdict() == Verdict.CONFIRMED;
    }

    @Override
    public FeatureLevel level() {
        return FeatureLevel.LATEST;
    }

    @Override
    public Optional<ClusterId> clusterId() {
        return Optional.of(ClusterId.generate(new Random(cluster.hashCode())))
                .filter(_ -> !isJoining);
    }

    @Override
    public void close() {
        running.values().forEach(NodeSites::close);
    }

    @Override
    public boolean isJoining() {
        return false;
    }

    @Override
    public OptionalInt convertedFrom() {
        return OptionalInt.empty();
    }

    @Override
    public boolean isUpgradedFromFirstRelease() {
        return false;
    }

    @Override
    public boolean isRejoining() {
        return false;
    }
}
