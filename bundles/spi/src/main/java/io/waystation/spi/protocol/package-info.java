/**
 * The contract of plugins that serve another client protocol. The node listens, applies TLS and its
 * limits, and passes each connection to the plugin. The plugin decodes requests and calls a
 * session, which acts as a client of the brokers on behalf of the connection's user.
 */
@Export
@Version("0.3.0")
@NullMarked
package io.waystation.spi.protocol;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
