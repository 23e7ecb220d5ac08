/**
 * Channels between the nodes of a cluster: one TCP connection for each pair, dialled by the node
 * with the smaller id, shared by all channels.
 *
 * <p>A connection begins with {@link io.waystation.transport.Handshake}: both ends prove that they
 * know the cluster's secret and say who they are. What follows are frames: {@link
 * io.waystation.transport.Frames}. They are encrypted if either end has TLS enabled.
 *
 * <p>Each node gives a number to each channel that it opens and tells it to the others; frames
 * carry the receiver's number. So both ends hear of it when the channel is closed or opened again
 * at the other, as when a bundle is replaced: to them that is a connection that was lost and made
 * again.
 *
 * <p>Everything happens on one I/O thread but {@code send}, which copies, computes the checksum and
 * queues on its caller's.
 */
@NullMarked
package io.waystation.transport;

import org.jspecify.annotations.NullMarked;
