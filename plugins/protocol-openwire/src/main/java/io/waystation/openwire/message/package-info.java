/**
 * Converts between OpenWire's messages and those of the queue SPI. A message that cannot be
 * converted causes a {@code ProtocolException}.
 */
@NullMarked
package io.waystation.openwire.message;

import org.jspecify.annotations.NullMarked;
