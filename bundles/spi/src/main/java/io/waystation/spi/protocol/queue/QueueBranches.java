package io.waystation.spi.protocol.queue;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The XA resource manager. Any connection of the same user can complete a branch. */
@ProviderType
public interface QueueBranches {
    /** The parts of an XID; each array has up to 64 bytes. */
    @SuppressWarnings("ArrayRecordComponent")
    record Id(int format, byte[] globalId, byte[] qualifier) {}

    /**
     * Starts a branch, or joins it if it exists. Until it is prepared, it is rolled back after five
     * minutes or with its connection.
     */
    CompletionStage<Void> start(Id branch);

    CompletionStage<Void> prepare(Id branch);

    /**
     * Commits a branch. A client may replay a whole prepared branch after a takeover: its work is
     * then refused, and this call succeeds again. A one-phase commit must not be replayed.
     */
    CompletionStage<Void> commit(Id branch, boolean isOnePhase);

    CompletionStage<Void> rollBack(Id branch);

    /** Forgets a branch that an operator has completed. */
    CompletionStage<Void> forget(Id branch);

    /** Lists the user's branches that are prepared, or that an operator has completed. */
    CompletionStage<List<Id>> recover();
}
