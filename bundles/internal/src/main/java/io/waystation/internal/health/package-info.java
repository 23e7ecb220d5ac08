/**
 * Progress reporting for disk-dependent components, which the node uses to detect a stalled disk.
 */
@Export
@NullMarked
package io.waystation.internal.health;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
