/** Keeps requests and messages within what the log and the clients can handle. */
@NullMarked
package io.waystation.broker.limits;

import org.jspecify.annotations.NullMarked;
