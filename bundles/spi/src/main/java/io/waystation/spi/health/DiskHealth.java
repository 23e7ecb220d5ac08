package io.waystation.spi.health;

import org.osgi.annotation.versioning.ProviderType;

/** An OSGi service that reports whether this node's disk has stalled. Thread-safe; never blocks. */
@ProviderType
public interface DiskHealth {
    /**
     * Returns whether the disk has stopped making progress, that is, whether the node's {@code
     * DISK_STALLED} alarm is active.
     */
    boolean isStalled();
}
