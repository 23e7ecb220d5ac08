package io.waystation.controller.admin;

import io.waystation.controller.Configuration;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Reads and changes the cluster's configuration document. The service exists on every cluster node,
 * but not on a standalone node. Thread-safe and non-blocking.
 *
 * <p>Stages complete within ten seconds on a controller thread, which must not be blocked. They
 * fail with a {@link io.waystation.spi.WaystationException}: {@code ERROR} if the request is
 * invalid, or {@code RETRY} if the controller has no leader, in which case a change may still be
 * applied later.
 */
@ProviderType
public interface ConfigurationDocument {

    /** The result of a change. */
    sealed interface Outcome {
        /** Returns the current document. */
        Configuration current();

        /**
         * The document has the requested values. No revision was created if it already had them.
         */
        record Applied(Configuration current) implements Outcome {}

        /**
         * The change was rejected because of a concurrent change. {@link Configuration#since}
         * returns the revisions that the caller has missed.
         */
        record Conflict(Configuration current) implements Outcome {}
    }

    /** Returns the document and its history, as read from the controller leader. */
    CompletionStage<Configuration> read();

    /**
     * Changes the given values in one revision.
     *
     * @param expectedRevision the revision on which the change is based
     * @param author the name shown in the history, up to 200 characters
     * @param changes the new values by key; an empty value deletes the key
     */
    CompletionStage<Outcome> change(
            long expectedRevision, String author, Map<String, Optional<String>> changes);

    /**
     * Creates a new revision with the values of an earlier one.
     *
     * @param expectedRevision the revision on which the change is based
     * @param author the name shown in the history, up to 200 characters
     * @param toRevision a revision in {@link Configuration#history}, or the one just before the
     *     oldest there
     */
    CompletionStage<Outcome> rollBack(long expectedRevision, String author, long toRevision);
}
