package io.waystation.raft;

import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the outcome of a command that was proposed to a Raft group. */
@FunctionalInterface
@ConsumerType
public interface ProposalListener {

    /**
     * Reports the outcome of the proposal. Called once, on any thread; must not block.
     *
     * @param index the log index at which the command was applied on this member, or 0 on failure
     * @param failure null if the command was applied. Otherwise its category is {@code ERROR} for
     *     an invalid command, or {@code RETRY}. The message of a {@code RETRY} failure states
     *     whether the command may still commit
     */
    void done(long index, @Nullable WaystationException failure);
}
