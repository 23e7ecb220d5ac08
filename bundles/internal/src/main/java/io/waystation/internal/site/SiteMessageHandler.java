package io.waystation.internal.site;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Responds to the messages of a {@link SiteMessenger}. An OSGi service of every node, which the
 * link calls for peers that have presented a trusted key. Thread-safe.
 */
@ProviderType
public interface SiteMessageHandler {
    /**
     * Handles a message and returns the response. Blocks.
     *
     * @throws io.waystation.spi.WaystationException to pass an error to the sender
     */
    String handle(String message);
}
