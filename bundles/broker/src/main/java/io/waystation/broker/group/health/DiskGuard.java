package io.waystation.broker.group.health;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.Names;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreStatus;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.Supplier;

/**
 * Decides whether the disk has space for a write, so that the store itself never runs out of space.
 * New messages are refused once free space falls below the reserve. Writes that consumers need to
 * reduce their backlog may use part of the reserve, and offsets, acknowledgements and trims are
 * never refused here. A master applies these limits to the disks of the slaves that its commits
 * need as well. The disk is polled every second, and sooner under heavy writes. Confined to the
 * group's executor.
 */
public final class DiskGuard implements GroupFeature {
    /** The kind of the alarms which report that sends are refused for lack of space. */
    public static final String DISK_FULL = "DISK_FULL";

    private static final long POLL_BYTES_MIN = 1 << 20;

    /**
     * Determines when heavy writes trigger an early disk poll. The free space above the reserve is
     * divided by this value, and the disk is polled again after that many bytes are written. The
     * margin is needed because each message is written twice, to the journal and to LMDB, and other
     * writers share the disk.
     */
    private static final int POLL_DIVISOR = 4;

    private final Supplier<DiskUsage> disk;
    private final GroupStore store;
    private final ReplicaAlarms alarms;
    private DiskUsage usage = DiskUsage.UNLIMITED;
    private DiskUsage fullest = DiskUsage.UNLIMITED;
    private long ownRoomBytes = Long.MAX_VALUE;
    private Map<NodeId, DiskUsage> slaves = Map.of();

    /** The position up to which the slaves' reports are taken to include the log. */
    private long reportedPosition;

    /** The free space and the reserve of the disk with the least room. */
    private long freeBytes = Long.MAX_VALUE;

    private long reserveBytes;
    private long bytesUntilPoll = POLL_BYTES_MIN;

    /** Kinds of writes, in the order in which they are refused as the disk fills up. */
    public enum Write {
        /** A new message, which must leave the entire reserve free. */
        SEND(1),
        /**
         * The delivery of a scheduled, retried or committed half message, which must leave half of
         * the reserve free.
         */
        DELIVERY(2),
        /**
         * A message that a consumer sends back for retry or dead-lettering, which must leave a
         * quarter of the reserve free.
         */
        SEND_BACK(4);

        private final int reserveDivisor;

        Write(int reserveDivisor) {
            this.reserveDivisor = reserveDivisor;
        }

        public static Write to(String topic) {
            return Names.isRetry(topic) || Names.isDeadLetter(topic) ? SEND_BACK : SEND;
        }
    }

    public DiskGuard(Supplier<DiskUsage> disk, GroupStore store, ReplicaAlarms alarms) {
        this.disk = disk;
        this.store = store;
        this.alarms = alarms;
    }

    @Override
    public void tick() {
        poll();
    }

    @Override
    public void stop(Refusal refusal) {
        slaves = Map.of();
    }

    /** Sets the latest reports of the slaves that commits need. They count from the next poll. */
    public void require(Map<NodeId, DiskUsage> reports) {
        slaves = reports;
        reportedPosition = store.status().storedPosition();
    }

    /** Measures this replica's disk, updates the known free space, and returns the usage. */
    public DiskUsage poll() {
        usage = disk.get();
        fullest = usage;
        StoreStatus status = store.status();
        // Data that is only in the journal so far still needs disk space for its copy in LMDB.
        long unstored = status.appendedPosition() - status.storedPosition();
        freeBytes = status.isDiskFull() ? -1 : usage.usable() - unstored;
        reserveBytes = usage.reserveBytes();
        ownRoomBytes = roomBytes();
        NodeId limiting = includeSlaves(status.appendedPosition() - reportedPosition);
        bytesUntilPoll = Math.max(POLL_BYTES_MIN, roomBytes() / POLL_DIVISOR);
        if (isFull()) {
            String cause =
                    limiting == null
                            ? "The disk is almost full; as master this replica refuses sends."
                            : "The disk of replica %s, which commits need, is almost full, so sends are refused."
                                    .formatted(limiting);
            alarms.raise(
                    new ReplicaAlarm(
                            DISK_FULL,
                            "",
                            fullest.percent(),
                            cause + " Consume the backlog, add space or shorten retention."));
        } else {
            alarms.clear(DISK_FULL, "");
        }
        return usage;
    }

    /** Returns the slave that has less room than this replica and all others, if there is one. */
    private @Nullable NodeId includeSlaves(long unreportedBytes) {
        NodeId limiting = null;
        for (Map.Entry<NodeId, DiskUsage> slave : slaves.entrySet()) {
            DiskUsage expected = slave.getValue().after(unreportedBytes);
            fullest = fullest.fuller(slave.getValue());
            if (expected.roomBytes() < roomBytes()) {
                limiting = slave.getKey();
                freeBytes = expected.usable();
                reserveBytes = expected.reserveBytes();
            }
        }
        return limiting;
    }

    /** Returns the usage of this replica's disk as of the last poll. */
    public DiskUsage usage() {
        return usage;
    }

    /** Returns the usage of the fullest disk that commits need, as of the last poll. */
    public DiskUsage fullest() {
        return fullest;
    }

    /** Returns the space above the reserve on this replica's disk; negative if there is none. */
    public long ownRoomBytes() {
        return ownRoomBytes;
    }

    /** Returns the least space above the reserve on the disks that commits need. */
    public long roomBytes() {
        return freeBytes - reserveBytes;
    }

    /** Returns whether new messages are refused. */
    public boolean isFull() {
        return isFull(Write.SEND);
    }

    public boolean isFull(Write kind) {
        return freeBytes < reserveBytes / kind.reserveDivisor;
    }

    /**
     * Returns whether a new message of this size must be refused for lack of disk space. Also adds
     * the size to the byte count that triggers the next disk poll.
     */
    public boolean isFullFor(long bytes) {
        return isFullFor(Write.SEND, bytes);
    }

    /**
     * Returns whether a write of this kind and size must be refused for lack of disk space. Also
     * adds the size to the byte count that triggers the next disk poll.
     */
    public boolean isFullFor(Write kind, long bytes) {
        account(bytes);
        return isFull(kind);
    }

    /** Adds the size of an upcoming write to the byte count that triggers the next disk poll. */
    public void account(long bytes) {
        bytesUntilPoll -= bytes;
        if (bytesUntilPoll < 0) {
            poll();
        }
    }
}
