/** Messages between the nodes of a cluster. */
@Export
@NullMarked
package io.waystation.internal.transport;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
