/** Moves applications from a running RocketMQ cluster, and back. */
@NullMarked
package io.waystation.migration;

import org.jspecify.annotations.NullMarked;
