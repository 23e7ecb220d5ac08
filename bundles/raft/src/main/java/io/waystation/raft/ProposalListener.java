package io.waystation.raft;

import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the outcome of a proposed command. */
@FunctionalInterface
@ConsumerType
public interface ProposalListener {

    /**
     * Reports the outcome. Called once, on any thread; must not block.
     *
     * @param index the index at which the command was applied on this member, or 0 on failure
     * @param failure null if the command was applied. Otherwise {@code RETRY}, with a message that
     *     states whether the command may still commit, or {@code ERROR} if the command is invalid
     */
    void done(long index, @Nullable WaystationException failure);
}
