/** The typed form of the status that a broker reports. */
@Export
@NullMarked
package io.waystation.internal.status;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
