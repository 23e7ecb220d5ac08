/** The background pass over the checksums of a node's stores. */
@NullMarked
package io.waystation.broker.replica.scrub;

import org.jspecify.annotations.NullMarked;
