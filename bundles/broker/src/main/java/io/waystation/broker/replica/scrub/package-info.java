/** Verifies the checksums of a node's stores in the background. */
@NullMarked
package io.waystation.broker.replica.scrub;

import org.jspecify.annotations.NullMarked;
