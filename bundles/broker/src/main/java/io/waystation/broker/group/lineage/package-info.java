/**
 * Maintains the {@link io.waystation.internal.log.Lineage} of a store, and compares stores by it.
 */
@NullMarked
package io.waystation.broker.group.lineage;

import org.jspecify.annotations.NullMarked;
