/** The node's TLS service, and the keys and certificates that all of its ports use. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.tls;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
