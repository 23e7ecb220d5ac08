/** The authentication of clients by their TLS certificates. */
@Export
@NullMarked
package io.waystation.internal.certificate;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
