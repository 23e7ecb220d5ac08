/** Recognizes sends that producers repeat after a failover. */
@NullMarked
package io.waystation.broker.client.resend;

import org.jspecify.annotations.NullMarked;
