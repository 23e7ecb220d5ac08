package io.waystation.management.recovery.backup.repository;

import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats the requests to another store for up to five minutes while it is unavailable.
 *
 * @param onActivity runs before each attempt and at least every second between them; it may throw
 *     to cancel the request
 */
record RetryingStore(ObjectStore store, Runnable onActivity) implements ObjectStore {
    private static final Logger LOG = LoggerFactory.getLogger(RetryingStore.class);
    private static final long OUTAGE_NS_MAX = TimeUnit.MINUTES.toNanos(5);
    private static final int PAUSE_S_MAX = 15;

    @Override
    public void put(String key, byte[] content) {
        run(() -> store.put(key, content));
    }

    @Override
    public Optional<byte[]> get(String key, int bytesMax) {
        return call(() -> store.get(key, bytesMax));
    }

    @Override
    public List<String> list(String path) {
        return call(() -> store.list(path));
    }

    @Override
    public List<String> roots() {
        return call(store::roots);
    }

    @Override
    public void delete(String key) {
        run(() -> store.delete(key));
    }

    private void run(Runnable request) {
        boolean _ =
                call(() -> {
                    request.run();
                    return true;
                });
    }

    private <T> T call(Supplier<T> request) {
        long firstFailureNs = 0;
        for (int attempt = 1; ; attempt++) {
            onActivity.run();
            try {
                return request.get();
            } catch (ManagementException e) {
                if (attempt == 1) {
                    firstFailureNs = System.nanoTime();
                }
                if (!store.isTransient(e) || System.nanoTime() - firstFailureNs > OUTAGE_NS_MAX) {
                    throw e;
                }
                LOG.warn("A request to the backup target failed; will retry: {}", e.getMessage());
                pause(Math.min(attempt, PAUSE_S_MAX));
            }
        }
    }

    private void pause(int seconds) {
        try {
            for (int i = 0; i < seconds; i++) {
                onActivity.run();
                TimeUnit.SECONDS.sleep(1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Rejection.SHUTTING_DOWN.exception();
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
