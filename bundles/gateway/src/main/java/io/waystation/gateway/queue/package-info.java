/**
 * Implements the queue SPI as a JMS client of the home group's master
 * (docs/design/jms.md#queue-protocols). All classes are confined to the thread of their client's
 * connection.
 */
@NullMarked
package io.waystation.gateway.queue;

import org.jspecify.annotations.NullMarked;
