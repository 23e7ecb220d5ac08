package io.waystation.bridge.transfer;

import io.waystation.spi.text.Text;

/**
 * What was last observed of one of a bridge's queues. A count of -1 is unknown.
 *
 * @param depth the messages that wait at the source; a lower bound for an inbound bridge
 * @param scheduled those among them that are not due yet
 * @param moved the messages moved since this node took the bridge over
 * @param problem the cause and the remedy; empty if there is no problem
 */
public record BridgedQueue(String queue, long depth, long scheduled, long moved, Text problem) {}
