package io.waystation.gateway.queue;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A second link, for sends that must outlive their connection's own. It belongs to no client, so it
 * holds no consumer or client id, and nobody takes it over.
 */
final class Courier {
    private final Supplier<HomeLink> newLink;
    private @Nullable HomeLink link;

    Courier(Supplier<HomeLink> newLink) {
        this.newLink = newLink;
    }

    /** Returns the link, and opens one if there is none or it has ended. */
    HomeLink link() {
        if (link == null || !link.isUsable()) {
            link = newLink.get();
        }
        return link;
    }

    void ifOpened(Consumer<HomeLink> action) {
        if (link != null) {
            action.accept(link);
        }
    }

    CompletableFuture<Void> dismiss() {
        return link == null ? CompletableFuture.completedFuture(null) : link.disconnect();
    }
}
