package io.waystation.broker.replica;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/**
 * The store of this node's replica.
 *
 * @param open the open store, or null if it is too damaged to run
 */
public record LocalStore(
        GroupName group, Path directory, GroupStoreProvider stores, @Nullable GroupStore open) {
    void snapshot(Path target) {
        if (open == null) {
            throw new WaystationException(Category.ERROR, "The store is damaged");
        }
        open.snapshot(target);
    }

    /** Returns whether the disk has room for a second store of this size. Blocks. */
    public boolean fitsTwice() {
        return StoreEntry.size(directory.resolve("segments"))
                        + StoreEntry.size(directory.resolve("state"))
                <= IncomingStore.room(directory);
    }
}
