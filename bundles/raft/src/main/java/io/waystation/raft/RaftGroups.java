package io.waystation.raft;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.OptionalInt;

/** Opens this node's members of Raft groups. Thread-safe. */
@ProviderType
public interface RaftGroups {

    /**
     * Returns the {@linkplain RaftMember#number member number} that is stored in a member's
     * directory, or empty if there is none yet. Blocks on disk I/O. Must not be called while the
     * member is open.
     *
     * @throws io.waystation.spi.WaystationException {@code ERROR} or {@code FATAL} if the directory
     *     cannot be used, as described for {@link #open}
     */
    OptionalInt number(String name, Path directory);

    /**
     * Opens and starts this node's member of a group. Blocks on disk I/O. The caller must close the
     * member.
     *
     * @throws io.waystation.spi.WaystationException {@code ERROR} if the directory is unusable, is
     *     already in use or has incompatible content; {@code FATAL} if it is damaged
     */
    RaftGroup open(RaftGroupOptions options, RaftStateMachine machine);

    /**
     * Creates the files of a new group that starts from a state machine's state instead of an empty
     * log. Members that join later receive that state as a snapshot. Blocks on disk I/O. If this
     * method fails, delete the directory and call it again.
     *
     * @param options the member's options, whose directory must not exist
     * @param index the index of the last command that the state machine has applied; must be
     *     positive
     */
    void seed(RaftGroupOptions options, RaftStateMachine machine, long index);
}
