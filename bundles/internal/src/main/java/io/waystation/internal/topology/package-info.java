/** The nodes and broker groups of a cluster, as agreed by its controller. */
@Export
@NullMarked
package io.waystation.internal.topology;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
