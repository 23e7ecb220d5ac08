package io.waystation.simulation.embedded;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.log.MessageLog;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates a stalled disk by withholding the fsync completions of a node's logs until it is
 * resumed, and a slow disk by blocking in each fsync. Thread-safe.
 */
final class StallingDisk {
    private final List<Runnable> withheld = new ArrayList<>();
    private boolean isStalled;
    private volatile Duration delay = Duration.ZERO;

    void slowDown(Duration perFsync) {
        delay = perFsync;
    }

    synchronized void stall() {
        isStalled = true;
    }

    synchronized void resume() {
        isStalled = false;
        delay = Duration.ZERO;
        withheld.forEach(Runnable::run);
        withheld.clear();
    }

    private synchronized void complete(Runnable durable) {
        if (isStalled) {
            withheld.add(durable);
        } else {
            durable.run();
        }
    }

    GroupStoreProvider decorate(GroupStoreProvider real) {
        return decorate(GroupStoreProvider.class, real);
    }

    private <T> T decorate(Class<T> type, T real) {
        return ComponentRuntime.proxy(
                type,
                (_, method, arguments) -> {
                    if (type == MessageLog.class
                            && arguments != null
                            && arguments[arguments.length - 1] instanceof Runnable durable) {
                        if (delay.isPositive()) {
                            Thread.sleep(delay);
                        }
                        arguments[arguments.length - 1] = (Runnable) () -> complete(durable);
                    }
                    return switch (ComponentRuntime.forward(method, real, arguments)) {
                        case GroupStore store -> decorate(GroupStore.class, store);
                        case MessageLog log -> decorate(MessageLog.class, log);
                        case Object other -> other;
                        case null -> null;
                    };
                });
    }
}
