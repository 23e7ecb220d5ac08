/**
 * JMS destinations, subscriptions and the messages waiting in them, independent of any connection.
 * Messages stay on disk; memory holds a bounded window per selector. Everything here is confined to
 * the group's executor.
 */
@NullMarked
package io.waystation.broker.jms.queue;

import org.jspecify.annotations.NullMarked;
