package io.waystation.controller.protocol;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.KeyValueStore;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads and changes the consoles' key-value store from any node. A change is retried until the
 * state shows whether it was applied.
 */
final class KeyValueClient implements KeyValueStore {
    private final AdminClient admin;
    private final NodeMastership node;

    KeyValueClient(AdminClient admin, NodeMastership node) {
        this.admin = admin;
        this.node = node;
    }

    @Override
    public CompletionStage<KeyValues> read() {
        return admin.view().thenApply(view -> view.state().keyValues());
    }

    @Override
    public CompletionStage<Boolean> change(long expectedRevision, Map<String, String> changes) {
        ChangeKeyValues command =
                new ChangeKeyValues(
                        node.environment().random().nextLong(), expectedRevision, changes);
        return admin.view()
                .thenCompose(
                        view ->
                                switch (view.state().apply(command).verdict()) {
                                    case CONFIRMED -> submit(command);
                                    case INVALID ->
                                            CompletableFuture.failedStage(
                                                    new WaystationException(
                                                            Category.ERROR,
                                                            KeyValues.LIMIT_EXCEEDED_MESSAGE));
                                    default -> CompletableFuture.completedStage(false);
                                });
    }

    private CompletionStage<Boolean> submit(ChangeKeyValues command) {
        return RetryingCommand.submit(
                node, admin, command, state -> state.keyValues().outcome(command));
    }
}
