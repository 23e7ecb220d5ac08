/**
 * Implements the operations of JMS connections: publishing, consuming and transactions. All classes
 * are confined to the group's executor. An invalid request throws {@link
 * io.waystation.wire.WireException} and leaves the rows consistent.
 */
@NullMarked
package io.waystation.broker.jms.session;

import org.jspecify.annotations.NullMarked;
