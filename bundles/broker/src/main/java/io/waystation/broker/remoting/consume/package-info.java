/** Request processors for consumers. */
@NullMarked
package io.waystation.broker.remoting.consume;

import org.jspecify.annotations.NullMarked;
