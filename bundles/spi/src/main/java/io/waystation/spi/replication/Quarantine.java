package io.waystation.spi.replication;

import io.waystation.spi.Term;
import io.waystation.spi.log.LogFrame;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Preserves the frames that a replica is about to truncate from its log, so that an operator can
 * recover their messages.
 */
@ProviderType
@FunctionalInterface
public interface Quarantine {

    /**
     * Atomically and durably saves the end of a log that has diverged from the master's log.
     * Idempotent. It blocks, and must be called on the group's executor.
     *
     * @param term the term of the master that causes the truncation
     * @param tail the consecutive frames to be truncated, up to the log end; may be iterated more
     *     than once
     * @throws io.waystation.spi.WaystationException {@code RETRY} if there is no room for the
     *     frames; the log must then not be truncated
     */
    void keep(Term term, Iterable<LogFrame> tail);

    /**
     * Saves frames that are about to be truncated, like {@link #keep}, but raises no alarm. Use it
     * only if it is certain that no master has committed or acknowledged them.
     */
    default void keepUnacknowledged(Term term, Iterable<LogFrame> tail) {
        keep(term, tail);
    }
}
