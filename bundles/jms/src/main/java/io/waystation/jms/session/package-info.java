/**
 * The classic API: connections, sessions, producers, consumers and transactions. All mutable state
 * that threads share is guarded by the connection's {@link io.waystation.jms.link.Mutex}.
 */
@NullMarked
package io.waystation.jms.session;

import io.waystation.wire.NullMarked;
