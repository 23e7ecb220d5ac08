package io.waystation.management.recovery.site.store;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Passes the configuration in force to the listeners of one node. They run concurrently, because
 * the broker waits for the link's first lease. Thread-safe.
 */
final class SiteListeners {
    private static final Logger LOG = LoggerFactory.getLogger(SiteListeners.class);

    private final Supplier<SiteConfiguration> current;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    SiteListeners(Supplier<SiteConfiguration> current) {
        this.current = current;
    }

    SiteConfigurations.Subscription subscribe(String name, Consumer<SiteConfiguration> consumer) {
        Listener listener = new Listener(name, consumer);
        listeners.add(listener);
        listener.deliver();
        return listener;
    }

    /** Calls the listeners that have not applied the configuration, and waits for them. */
    void deliver() {
        listeners.stream()
                .filter(listener -> !current.get().equals(listener.applied) || listener.hasFailed())
                .map(listener ->
                        CompletableFuture.runAsync(listener::deliver, Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Returns the oldest revision that a listener works with, up to the given one. */
    long appliedRevision(long revision) {
        return listeners.stream()
                .map(listener -> listener.applied)
                .mapToLong(applied -> applied == null ? -1 : applied.revision())
                .reduce(revision, Math::min);
    }

    List<Text> problems() {
        return listeners.stream().map(each -> each.problem).filter(p -> !p.isEmpty()).toList();
    }

    private final class Listener implements SiteConfigurations.Subscription {
        private final String name;
        private final Consumer<SiteConfiguration> consumer;
        private final ReentrantLock lock = new ReentrantLock();
        private volatile @Nullable SiteConfiguration applied;
        private volatile Text problem = Text.EMPTY;

        Listener(String name, Consumer<SiteConfiguration> consumer) {
            this.name = name;
            this.consumer = consumer;
        }

        boolean hasFailed() {
            return !problem.isEmpty();
        }

        void deliver() {
            lock.lock();
            try {
                SiteConfiguration next = current.get();
                if (listeners.contains(this) && (!next.equals(applied) || hasFailed())) {
                    consumer.accept(next);
                    applied = next;
                    problem = Text.EMPTY;
                }
            } catch (RuntimeException e) {
                Text text =
                        Text.of(
                                "SITE_NOT_APPLIED",
                                "Cannot apply the site configuration to {0}: {1}",
                                name,
                                Text.of(e));
                if (!text.equals(problem)) {
                    LOG.error("{}", text);
                    LOG.debug("The listener failed", e);
                }
                problem = text;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {
            lock.lock();
            try {
                listeners.remove(this);
            } finally {
                lock.unlock();
            }
        }
    }
}
