package io.waystation.internal.health;

import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

/** An OSGi service that reports stalled and slow disks. Thread-safe; never blocks. */
@ProviderType
public interface DiskHealth {
    /**
     * Returns whether the disk, or a thread that depends on it, has stopped making progress, that
     * is, whether the node's {@code DISK_STALLED} or {@code THREAD_STALLED} alarm is active.
     */
    boolean isStalled();

    /**
     * Returns whether the disk of a node of this cluster is known to be slow, or was slow so
     * recently that the node should not become master.
     */
    boolean isSlow(NodeId node);
}
