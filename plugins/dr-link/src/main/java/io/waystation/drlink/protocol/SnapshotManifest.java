package io.waystation.drlink.protocol;

import java.util.List;

/** The files of a snapshot. */
public record SnapshotManifest(long id, List<Item> files) {
    /**
     * One file of a snapshot.
     *
     * @param path the path relative to the snapshot's directory
     */
    public record Item(String path, long length) {}
}
