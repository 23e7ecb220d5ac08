package io.waystation.internal.site;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Sends management messages to the link port of a node at the other site, or of the witness. The
 * link plugin provides this service even on a node that has no link yet. Thread-safe.
 */
@ProviderType
public interface SiteMessenger {
    /**
     * Passes a message to a node's {@link SiteMessageHandler} and returns the response. Blocks.
     *
     * @param address the {@code host:port} of the node's link port
     * @throws io.waystation.spi.WaystationException ({@code RETRY}) if the node does not respond,
     *     in which case it may have handled the message; ({@code ERROR}) if it refuses the message
     */
    String send(SiteKeys keys, String address, String message);
}
