package io.waystation.gateway.memory;

import io.waystation.spi.protocol.queue.QueueMessage;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory that connections share. When it is short, they take turns: one at a time may overdraw it
 * to complete a message, so that incomplete ones cannot block each other. Thread-safe.
 */
final class Pool {
    final long limitBytes;

    private final AtomicLong usedBytes = new AtomicLong();

    /** The first account has the turn, and the others wait for it. Guarded by this. */
    private final SequencedSet<Account> turns = new LinkedHashSet<>();

    Pool(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    long usedBytes() {
        return usedBytes.get();
    }

    boolean hasRoomFor(long bytes) {
        return usedBytes() + bytes < limitBytes;
    }

    boolean isShort() {
        return !hasRoomFor(0);
    }

    /** Returns the usage from which a turn ends only when its memory has been returned. */
    long overdrawnBytes() {
        return limitBytes + Math.max(limitBytes, QueueMessage.BODY_BYTES_MAX);
    }

    boolean isOverdrawn() {
        return usedBytes() >= overdrawnBytes();
    }

    synchronized boolean hasWaiters() {
        return turns.size() > 1;
    }

    private synchronized boolean enqueue(Account account) {
        turns.add(account);
        return turns.getFirst().equals(account);
    }

    private synchronized void dequeue(Account account) {
        boolean wasFirst = turns.getFirst().equals(account);
        turns.remove(account);
        if (wasFirst && !turns.isEmpty()) {
            turns.getFirst().onTurn.run();
        }
    }

    /** What one connection has taken from the pool. Confined to that connection's thread. */
    final class Account {
        private final Runnable onTurn;
        private long bytes;
        private boolean isQueued;
        private boolean hasTurn;
        private boolean isClosed;

        /**
         * Opens an account.
         *
         * @param onTurn runs on any thread when the turn has come. It must only schedule a call of
         *     {@link #mayGrow} or {@link #leave}
         */
        Account(Runnable onTurn) {
            this.onTurn = onTurn;
        }

        long bytes() {
            return bytes;
        }

        void add(long delta) {
            if (delta != 0 && !isClosed) {
                bytes += delta;
                usedBytes.addAndGet(delta);
            }
        }

        /** Returns whether the pool has room or this has the turn, and otherwise queues for it. */
        boolean mayGrow(long moreBytes) {
            if (hasTurn) {
                return true;
            } else if (hasRoomFor(moreBytes)) {
                leave();
                return true;
            }
            isQueued = !isClosed;
            hasTurn = isQueued && enqueue(this);
            return hasTurn;
        }

        boolean hasTurn() {
            return hasTurn;
        }

        /** Gives up the turn, or the place in its queue. */
        void leave() {
            if (isQueued) {
                isQueued = false;
                hasTurn = false;
                dequeue(this);
            }
        }

        /** Returns all memory, and ignores later changes. */
        void close() {
            add(-bytes);
            isClosed = true;
            leave();
        }
    }
}
