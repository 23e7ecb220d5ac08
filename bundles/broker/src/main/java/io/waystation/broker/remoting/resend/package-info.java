/** Recognizes sends that producers repeat after a failover. */
@NullMarked
package io.waystation.broker.remoting.resend;

import org.jspecify.annotations.NullMarked;
