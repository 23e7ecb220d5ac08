package io.waystation.controller.admin;

import io.waystation.controller.KeyValues;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The key-value store that the cluster's consoles share. The service exists on every cluster node,
 * but not on a standalone node. Thread-safe and non-blocking.
 *
 * <p>Stages complete within ten seconds on a controller thread, which must not be blocked. They
 * fail with a {@link io.waystation.spi.WaystationException}: {@code ERROR} if a size limit would be
 * exceeded, or {@code RETRY} if the controller has no leader, in which case a change may still be
 * applied later.
 */
@ProviderType
public interface KeyValueStore {

    /** Returns all entries, as read from the controller leader. */
    CompletionStage<KeyValues> read();

    /**
     * Changes the given entries atomically.
     *
     * @param expectedRevision the revision on which the change is based
     * @param changes the new values by key; an empty string deletes the entry
     * @return true if the change was applied; false after a concurrent change, in which case the
     *     caller should read again
     */
    CompletionStage<Boolean> change(long expectedRevision, Map<String, String> changes);
}
