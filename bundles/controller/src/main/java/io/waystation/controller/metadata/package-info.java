/**
 * Fetches the controller's state once per node, and publishes it to listeners.
 *
 * <p>{@link MetadataLoader} polls the leader on one timer. {@link LatestSnapshot} decides whether a
 * response is newer than the current snapshot, and assigns the version. Each {@link
 * ListenerSubscription} passes the latest snapshot to its listener under a lock of its own, on a
 * virtual thread or on the thread that requested a refresh. Nothing here runs on the controller's
 * executor, and nothing is stored: the management bundle keeps the node's image.
 */
@NullMarked
package io.waystation.controller.metadata;

import org.jspecify.annotations.NullMarked;
