package io.waystation.broker.group;

import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.StoreStatus;

import java.util.function.Supplier;

/**
 * Decides whether the disk has room for a write, so that the store itself never runs out of space.
 * New messages stop at the reserve. What consumers need to work off their backlog may use parts of
 * it, and offsets, acknowledgements and trims are never refused here. Polled each second, and
 * sooner when much is written. Used on the group's executor.
 */
final class DiskGuard {
    private static final String DISK_FULL = "DISK_FULL";
    private static final long UNSEEN_BYTES_MIN = 1 << 20;

    /** A message is written twice, to the journal and to LMDB; and others write too. */
    private static final int UNSEEN_PART = 4;

    private final Supplier<DiskUsage> disk;
    private final GroupStore store;
    private final ReplicaAlarms alarms;
    private long freeBytes = Long.MAX_VALUE;
    private long reserveBytes;
    private long unseenBytesLeft = UNSEEN_BYTES_MIN;

    /** Kinds of writes, in the order in which they stop. */
    enum Write {
        /** A new message leaves the whole reserve. */
        SEND(1),
        /** The delivery of a scheduled, retried or committed half message leaves half of it. */
        DELIVERY(2),
        /** A message that a consumer hands back leaves a quarter. */
        SEND_BACK(4);

        private final int reserveDivisor;

        Write(int reserveDivisor) {
            this.reserveDivisor = reserveDivisor;
        }

        static Write to(String topic) {
            return Names.isRetry(topic) || Names.isDeadLetter(topic) ? SEND_BACK : SEND;
        }
    }

    DiskGuard(Supplier<DiskUsage> disk, GroupStore store, ReplicaAlarms alarms) {
        this.disk = disk;
        this.store = store;
        this.alarms = alarms;
    }

    /** Polls the disk. */
    DiskUsage look() {
        DiskUsage now = disk.get();
        StoreStatus status = store.status();
        // What is only in the journal will be written once more.
        long unstored = status.appendedPosition() - status.storedPosition();
        freeBytes = status.isDiskFull() ? -1 : now.usable() - unstored;
        reserveBytes = now.reserveBytes();
        unseenBytesLeft = Math.max(UNSEEN_BYTES_MIN, (freeBytes - reserveBytes) / UNSEEN_PART);
        if (isFull()) {
            alarms.raise(
                    new ReplicaAlarm(
                            DISK_FULL,
                            "",
                            now.percent(),
                            "The disk is almost full; as master this replica refuses sends. Consume"
                                    + " the backlog, add space or shorten retention."));
        } else {
            alarms.clear(DISK_FULL, "");
        }
        return now;
    }

    /** Returns whether new messages are refused. */
    boolean isFull() {
        return isFull(Write.SEND);
    }

    boolean isFull(Write kind) {
        return freeBytes < reserveBytes / kind.reserveDivisor;
    }

    /** Accounts for a new message, and returns whether it must be refused. */
    boolean isFullFor(long bytes) {
        return isFullFor(Write.SEND, bytes);
    }

    /** Accounts for a write, and returns whether it must be refused. */
    boolean isFullFor(Write kind, long bytes) {
        account(bytes);
        return isFull(kind);
    }

    /** Accounts for bytes that are about to be written. */
    void account(long bytes) {
        unseenBytesLeft -= bytes;
        if (unseenBytesLeft < 0) {
            look();
        }
    }
}
