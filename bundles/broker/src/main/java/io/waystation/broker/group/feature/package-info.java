/** The hooks through which the engine drives the features of a group. */
@NullMarked
package io.waystation.broker.group.feature;

import org.jspecify.annotations.NullMarked;
