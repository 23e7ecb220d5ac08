/**
 * Links JMS destinations to RocketMQ topics of the home group. Both sides share one log, so each
 * message crosses exactly once. Confined to the group's executor.
 */
@NullMarked
package io.waystation.broker.jms.bridge;

import org.jspecify.annotations.NullMarked;
