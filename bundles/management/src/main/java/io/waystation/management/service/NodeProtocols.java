package io.waystation.management.service;

import io.waystation.internal.access.ClientProtocols;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.settings.SettingText;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.util.List;

/**
 * Follows the console settings {@link Setting#PROTOCOLS} and {@link Setting#GRPC_NAMESPACES} on
 * this node, with or without a console. Thread-safe.
 */
@Component(service = ClientProtocols.class)
public final class NodeProtocols implements ClientProtocols {
    private final KeyValueCache store;
    private final Runnable unfollow;
    private volatile List<String> enabled = List.of();

    @Activate
    public NodeProtocols(@Reference NodeMetadata metadata) {
        store = metadata.store();
        unfollow = store.follow(this::update);
    }

    private void update() {
        // A new cluster node waits for the controller, because it may have joined an upgraded
        // cluster.
        if (store.isKnown()) {
            enabled = List.of(SettingText.split(Setting.PROTOCOLS.effectiveIn(store)));
        }
    }

    @Override
    public boolean isEnabled(String protocol) {
        List<String> now = enabled;
        // The level of a joining node does not tell yet whether namespaces are separate.
        return !store.features().isJoining() && (now.contains("all") || now.contains(protocol));
    }

    @Override
    public boolean separatesNamespaces() {
        String chosen = Setting.GRPC_NAMESPACES.in(store.current());
        return chosen.isEmpty()
                ? store.features().isEnabled(FeatureLevel.V7)
                : chosen.equals("separate");
    }

    @Deactivate
    public void close() {
        unfollow.run();
    }
}
