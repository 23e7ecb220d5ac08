/**
 * The requests between the nodes of two sites. Enum constants are sent by name, so they must never
 * be renamed.
 *
 * <p>A message can gain fields only at its end, or at the end of a {@linkplain
 * io.waystation.drlink.net.PacketWriter#section section}, because readers ignore what follows the
 * fields that they know. New fields of a list's elements go into a second list of sections at the
 * end of the message. A node responds to an unknown {@link io.waystation.drlink.protocol.Operation}
 * with an error, and cannot decode an unknown constant of any other enum.
 */
@NullMarked
package io.waystation.drlink.protocol;

import org.jspecify.annotations.NullMarked;
