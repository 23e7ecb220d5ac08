/**
 * Forwards the requests of clients with a stale route to the group's master. RocketMQ's clients
 * refresh their routes only every 30 seconds. The reasons are in docs/design/clients.md#forwarding.
 */
@NullMarked
package io.waystation.broker.remoting.forward;

import org.jspecify.annotations.NullMarked;
