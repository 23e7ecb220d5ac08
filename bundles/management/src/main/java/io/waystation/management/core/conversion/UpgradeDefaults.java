package io.waystation.management.core.conversion;

import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.spi.cluster.ClusterFeatures;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the behaviour of an installation that is upgraded from feature level 1 or 2: it opens no
 * new port, and operators may still link JMS destinations. The node's image holds these settings
 * until the store has them. Thread-safe.
 */
public final class UpgradeDefaults implements AutoCloseable {

    static final Map<String, String> SETTINGS =
            Map.of(Setting.PROTOCOLS.key(), "none", Setting.JMS_LINK_ROLE.key(), "operator");

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeDefaults.class);

    private final KeyValueCache store;
    private final ClusterFeatures features;
    private final Runnable unfollow;
    private final Optional<Subscription> subscription;

    /**
     * Follows the store. Call it before anything else does.
     *
     * @param cluster the cluster's store; empty on a standalone node
     */
    public UpgradeDefaults(
            KeyValueCache store, ClusterFeatures features, Optional<KeyValueCache.Source> cluster) {
        this.store = store;
        this.features = features;
        unfollow = store.follow(this::update);
        subscription =
                cluster.map(source ->
                        source.subscribe(snapshot -> submit(source, snapshot.keyValues())));
    }

    private boolean areMissing(KeyValues shared) {
        return !shared.values().containsKey(Setting.PROTOCOLS.key())
                && (HomeOrigin.predatesProtocols(features) || !store.image().defaults().isEmpty());
    }

    private void update() {
        Map<String, String> defaults = areMissing(store.current()) ? SETTINGS : Map.of();
        try {
            if (!defaults.equals(store.image().defaults())) {
                store.setDefaults(defaults);
            }
            if (store.isStandalone() && !defaults.isEmpty()) {
                store.overlay(this::changes);
            }
        } catch (ManagementException e) {
            // The defaults are in force, and a full disk must not stop the node.
            LOG.debug(
                    "Failed to store the defaults of the upgrade; will retry: {}", e.getMessage());
        }
    }

    private void submit(KeyValueCache.Source cluster, KeyValues shared) {
        Map<String, String> changes = changes(shared);
        boolean _ = changes.isEmpty() || cluster.change(shared.revision(), changes);
    }

    private Map<String, String> changes(KeyValues shared) {
        // An unused store must stay so until a node has imported its accounts into it.
        if (shared.revision() == 0 || !areMissing(shared)) {
            return Map.of();
        }
        Map<String, String> missing = new HashMap<>(SETTINGS);
        missing.keySet().removeIf(shared.values()::containsKey);
        return missing;
    }

    @Override
    public void close() {
        subscription.ifPresent(Subscription::close);
        unfollow.run();
    }
}
