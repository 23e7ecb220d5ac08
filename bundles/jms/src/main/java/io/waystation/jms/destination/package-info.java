/** Queues and topics, and their addresses in the protocol. */
@NullMarked
package io.waystation.jms.destination;

import io.waystation.wire.NullMarked;
