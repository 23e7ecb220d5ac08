/** The keys that encrypt secrets in a node's data directory, and the format of encrypted values. */
@Export
@NullMarked
package io.waystation.internal.secret;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
