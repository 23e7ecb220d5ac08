/**
 * The contract between the launcher and the controller for offline quorum recovery on a stopped
 * node.
 */
@Export
@NullMarked
package io.waystation.internal.recovery;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
