/** Format versions, and the state of a cluster's upgrade. */
@Export
@NullMarked
package io.waystation.internal.cluster;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
