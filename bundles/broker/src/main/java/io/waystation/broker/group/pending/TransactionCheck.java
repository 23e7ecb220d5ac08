package io.waystation.broker.group.pending;

import java.nio.ByteBuffer;

/**
 * A request to a producer group for the outcome of a transaction.
 *
 * @param position the log position of the half message, which the response must contain
 * @param message the half message in its stored format, with its destination topic and queue
 */
public record TransactionCheck(String producerGroup, long position, ByteBuffer message) {}
