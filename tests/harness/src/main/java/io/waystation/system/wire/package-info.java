/** Single remoting commands over a plain socket: what no published client would send. */
@NullMarked
package io.waystation.system.wire;

import org.jspecify.annotations.NullMarked;
