package io.waystation.gateway.queue;

import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * Passes on the master's reports of a user's temporary destinations. It remembers none of them,
 * because each of the user's connections gets all reports.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Temporaries {
    private final Calls calls;
    private final QueueListener listener;
    private @Nullable CompletableFuture<Void> listed;

    Temporaries(Calls calls, QueueListener listener) {
        this.calls = calls;
        this.listener = listener;
    }

    CompletableFuture<Void> watch() {
        if (listed == null) {
            listed = new CompletableFuture<>();
            onConnected();
        }
        return listed;
    }

    void onConnected() {
        CompletableFuture<Void> result = listed;
        if (result == null || !calls.link.isConnected()) {
            return;
        }
        calls.link
                .call(JmsOperation.WATCH_TEMPORARIES, new JmsFields())
                .whenComplete((_, thrown) -> {
                    if (thrown == null) {
                        result.complete(null);
                    } else {
                        result.completeExceptionally(thrown);
                    }
                });
    }

    void onPush(JmsFields item) {
        if (!calls.departure.isAbandoned()) {
            listener.onTemporary(
                    Envelopes.address(item.get(JmsField.DESTINATION)), !item.is(JmsField.DELETED));
        }
    }
}
