package io.waystation.raft;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.OptionalInt;

/** Opens this node's members of Raft groups. Thread-safe. */
@ProviderType
public interface RaftGroups {

    /**
     * Number of the member whose folder this is; empty when it is of none yet. Blocks for the disk;
     * not while the member is open.
     *
     * @throws io.waystation.spi.WaystationException as {@link #open}
     */
    OptionalInt number(String name, Path folder);

    /**
     * Opens this node's member of a group and lets it take part. Blocks for the disk. The caller
     * closes it.
     *
     * @throws io.waystation.spi.WaystationException {@code ERROR} when its folder cannot be used,
     *     another has it open, or what it holds does not fit; {@code FATAL} when it is damaged
     */
    RaftGroup open(RaftGroupOptions options, RaftStateMachine machine);

    /**
     * Creates the files of a new group that starts from a machine's state instead of an empty log.
     * Members that join later receive that state as a snapshot. Blocks for the disk. If it fails,
     * delete the folder and call it again.
     *
     * @param options with a folder that does not exist
     * @param index of the last command that the machine has applied; positive
     */
    void seed(RaftGroupOptions options, RaftStateMachine machine, long index);
}
