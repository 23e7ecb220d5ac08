/**
 * Forwards the requests of clients with a stale route to the group's master. RocketMQ's clients
 * refresh their routes only every 30 seconds. Decision 0078 gives the reasons for the design.
 */
@NullMarked
package io.waystation.broker.remoting.forward;

import org.jspecify.annotations.NullMarked;
