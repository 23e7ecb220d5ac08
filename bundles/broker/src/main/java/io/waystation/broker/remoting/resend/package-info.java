/** Detects duplicates among the sends that producers repeat. */
@NullMarked
package io.waystation.broker.remoting.resend;

import org.jspecify.annotations.NullMarked;
