package io.waystation.spi.health;

import org.osgi.annotation.versioning.ProviderType;

/** The state of this node's disk, as an OSGi service. Thread-safe; never blocks. */
@ProviderType
public interface DiskHealth {
    /** Returns whether the node has raised {@code DISK_STALLED}. */
    boolean isStalled();
}
