package io.waystation.management.core.metadata;

import io.waystation.controller.DocumentType;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.management.core.state.KeyValueCache;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Connects the name server to the migration plugin. Plugins start after the client ports open and
 * stop before they close. During a migration, this cluster's own routes would meanwhile send
 * producers to the wrong side, so none are served. Thread-safe.
 */
@Component(immediate = true, property = "waystation.overlay=node")
public final class NodeRouteOverlay implements RouteOverlay {
    private final Runnable unfollow;
    private volatile boolean isMigrating;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, target = "(!(waystation.overlay=node))")
    volatile @Nullable RouteOverlay plugin;

    @Activate
    public NodeRouteOverlay(@Reference NodeMetadata metadata) {
        KeyValueCache store = metadata.store();
        unfollow =
                store.follow(() ->
                        isMigrating =
                                store.view()
                                        .stored()
                                        .values()
                                        .containsKey(DocumentType.MIGRATION.key()));
    }

    @Override
    public boolean isReady() {
        RouteOverlay current = plugin;
        return current == null ? !isMigrating : current.isReady();
    }

    @Override
    public Optional<CompletableFuture<byte[]>> route(
            String topic, Function<String, Optional<byte[]>> own) {
        return current().route(topic, own);
    }

    @Override
    public Optional<CompletableFuture<byte[]>> members(String consumerGroup) {
        return current().members(consumerGroup);
    }

    @Override
    public Optional<CompletableFuture<byte[]>> assignment(byte[] request) {
        return current().assignment(request);
    }

    private RouteOverlay current() {
        return Objects.requireNonNullElse(plugin, NONE);
    }

    @Deactivate
    public void close() {
        unfollow.run();
    }
}
