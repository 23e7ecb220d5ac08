/** This replica's role and term, the attached replication strategy, and changes of strategy. */
@NullMarked
package io.waystation.broker.group.lifecycle;

import org.jspecify.annotations.NullMarked;
