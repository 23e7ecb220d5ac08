/**
 * Sends individual remoting commands over a plain socket, including ones that no released client
 * would send.
 */
@NullMarked
package io.waystation.system.wire;

import org.jspecify.annotations.NullMarked;
