package io.waystation.controller.protocol;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.KeyValueStore;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.text.Text;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads and changes the consoles' key-value store from any node. A change is retried until the
 * state shows whether it was applied.
 */
final class KeyValueClient implements KeyValueStore {
    /** The size of the largest command that the controller's Raft log accepts. */
    private static final int COMMAND_BYTES_MAX = 8 << 20;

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
        Map<String, String> copy = Map.copyOf(changes);
        return admin.view()
                .thenCompose(view -> change(view.state().keyValues(), expectedRevision, copy));
    }

    private CompletionStage<Boolean> change(
            KeyValues current, long expectedRevision, Map<String, String> changes) {
        if (current.revision() != expectedRevision) {
            return CompletableFuture.completedStage(false);
        }
        NodeEnvironment environment = node.environment();
        ChangeKeyValues command = current.command(environment.random().nextLong(), changes);
        Text exceeded = current.exceededLimit(command);
        if (exceeded.isEmpty() && CommandCodec.encode(command).remaining() > COMMAND_BYTES_MAX) {
            exceeded =
                    Text.of(
                            "CHANGE_SIZE",
                            "A change of users and settings must not exceed {0} MiB",
                            COMMAND_BYTES_MAX >> 20);
        }
        return exceeded.isEmpty()
                ? submit(command)
                : CompletableFuture.failedStage(new WaystationException(Category.ERROR, exceeded));
    }

    private CompletionStage<Boolean> submit(ChangeKeyValues command) {
        return RetryingCommand.submit(
                node, admin, command, state -> state.keyValues().outcome(command));
    }
}
