/** Scheduled and half messages: delivery when due, recall, transaction outcomes and checks. */
@NullMarked
package io.waystation.broker.group.pending;

import org.jspecify.annotations.NullMarked;
