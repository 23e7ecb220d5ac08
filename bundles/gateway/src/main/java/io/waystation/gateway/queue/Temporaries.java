package io.waystation.gateway.queue;

import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Follows the temporary destinations of a user, also across a failover, during which some may be
 * deleted.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Temporaries {
    private final Calls calls;
    private final QueueListener listener;
    private final Set<JmsAddress> known = new HashSet<>();

    /** The known destinations that the current master has not listed yet. */
    private final Set<JmsAddress> unconfirmed = new HashSet<>();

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
        unconfirmed.addAll(known);
        calls.link
                .call(JmsOperation.WATCH_TEMPORARIES, new JmsFields())
                .whenComplete((_, thrown) -> {
                    if (thrown == null) {
                        List.copyOf(unconfirmed).forEach(address -> report(address, false));
                        result.complete(null);
                    } else {
                        result.completeExceptionally(thrown);
                    }
                });
    }

    void onPush(JmsFields item) {
        report(item.get(JmsField.DESTINATION), !item.is(JmsField.DELETED));
    }

    private void report(JmsAddress address, boolean exists) {
        unconfirmed.remove(address);
        if ((exists ? known.add(address) : known.remove(address)) && !calls.isAbandoned()) {
            listener.onTemporary(Envelopes.address(address), exists);
        }
    }
}
