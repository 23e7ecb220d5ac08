/**
 * The operations on JMS queues and topics that a protocol plugin performs for its clients. The
 * plugin only translates frames: selectors, permissions, redelivery, transactions and limits are
 * the broker's.
 *
 * <p>All interfaces are confined to the thread of their connection, and never block. Calls take
 * effect in order and once, also across the failure of a master. Sends may wait, so a call that
 * must follow them goes through a {@link io.waystation.spi.protocol.queue.QueueSender}. A stage
 * completes after the master has committed the call, or fails with a {@link
 * io.waystation.spi.protocol.ProtocolException}. If the outcome cannot be learned, the connection
 * is lost, and the stage fails after that.
 */
@Export
@Version("0.2.0")
@NullMarked
package io.waystation.spi.protocol.queue;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
