package io.waystation.spi.store;

import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;

/** Opens the stores of a node: the service of the storage bundle. Thread-safe. */
@ProviderType
public interface GroupStoreProvider {

    /**
     * Opens a group's store, making it when the folder holds none, and recovers what a crash left.
     * Blocks.
     *
     * @throws WaystationException {@code ERROR} when another process has it open, {@code FATAL}
     *     when it is damaged: the message names the file and what to do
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
