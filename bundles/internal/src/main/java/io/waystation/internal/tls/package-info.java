/** The node's TLS service, and the keys and certificates that all of its ports use. */
@Export
@NullMarked
package io.waystation.internal.tls;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
