/**
 * JMS destinations, subscriptions and the messages waiting in them, independent of any connection.
 * Messages stay on disk; only a bounded number of them per message selector is cached in memory.
 * Everything here is confined to the group's executor.
 */
@NullMarked
package io.waystation.broker.jms.queue;

import org.jspecify.annotations.NullMarked;
