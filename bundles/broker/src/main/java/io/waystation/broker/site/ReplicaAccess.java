package io.waystation.broker.site;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/** Keeps a replica's store open while the disaster-recovery link's threads use it. Thread-safe. */
final class ReplicaAccess {
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private volatile @Nullable OpenReplica replica;

    /**
     * Sets the open replica, or null if it is closed. Blocks until no call is using the previous
     * replica's store.
     */
    void set(@Nullable OpenReplica next) {
        lock.writeLock().lock();
        try {
            replica = next;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Returns the replica, for uses that do not touch its store. */
    Optional<OpenReplica> find() {
        return Optional.ofNullable(replica);
    }

    /** Returns the replica like {@link #find}, but fails with {@code RETRY} while it is closed. */
    OpenReplica get() {
        return find().orElseThrow(
                        () -> new WaystationException(Category.RETRY, "The replica is closed"));
    }

    <T> T withStore(Function<OpenReplica, T> work) {
        lock.readLock().lock();
        try {
            return work.apply(get());
        } finally {
            lock.readLock().unlock();
        }
    }
}
