/** Detects duplicates among the sends that producers retry after a failover. */
@NullMarked
package io.waystation.broker.remoting.resend;

import org.jspecify.annotations.NullMarked;
