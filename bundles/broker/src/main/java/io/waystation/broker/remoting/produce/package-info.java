/** Request processors for producers. */
@NullMarked
package io.waystation.broker.remoting.produce;

import org.jspecify.annotations.NullMarked;
