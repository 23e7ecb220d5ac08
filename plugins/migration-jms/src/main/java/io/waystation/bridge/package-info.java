/** Bridges queues and topics with other JMS brokers. */
@NullMarked
package io.waystation.bridge;

import org.jspecify.annotations.NullMarked;
