/** Context and helpers that all request processors share. */
@NullMarked
package io.waystation.broker.remoting;

import org.jspecify.annotations.NullMarked;
