/** Tests of resizing topics and of placing them in broker groups, on whole nodes. */
@NullMarked
package io.waystation.simulation.topic;

import org.jspecify.annotations.NullMarked;
