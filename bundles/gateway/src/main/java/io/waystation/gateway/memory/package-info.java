/**
 * Keeps the connections to the queues within the node's memory by pausing them
 * (docs/design/jms.md#back-pressure). Nothing here refuses a request or closes a connection.
 */
@NullMarked
package io.waystation.gateway.memory;

import org.jspecify.annotations.NullMarked;
