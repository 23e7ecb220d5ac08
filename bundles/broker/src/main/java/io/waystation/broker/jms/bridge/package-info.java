/**
 * Links JMS destinations to RocketMQ topics in the broker group that stores the JMS state.
 * Destinations and topics share one log, so each message is transferred exactly once. Confined to
 * the group's executor.
 */
@NullMarked
package io.waystation.broker.jms.bridge;

import org.jspecify.annotations.NullMarked;
