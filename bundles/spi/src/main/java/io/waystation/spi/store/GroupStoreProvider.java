package io.waystation.spi.store;

import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;

/** Opens the stores of a node: the service of the storage bundle. Thread-safe. */
@ProviderType
public interface GroupStoreProvider {

    /**
     * Opens or creates a group's store, recovering after a crash. Blocks.
     *
     * @throws WaystationException {@code ERROR} if another process has it open; {@code FATAL} if it
     *     cannot be read
     * @throws StoreDamagedException if a file that it needs is missing or damaged
     */
    GroupStore open(GroupName group, Path folder);

    /**
     * Opens a store whose log fsyncs before it reports an append as durable, whatever the node's
     * flush setting is. A provider with a weaker flush mode must override this.
     */
    default GroupStore openWithFsync(GroupName group, Path folder) {
        return open(group, folder);
    }
}
