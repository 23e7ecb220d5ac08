/**
 * Tests of the RocketMQ protocol on a real node, with RocketMQ's clients, {@code mqadmin} and
 * Waystation's client.
 */
@NullMarked
package io.waystation.system.protocol;

import org.jspecify.annotations.NullMarked;
