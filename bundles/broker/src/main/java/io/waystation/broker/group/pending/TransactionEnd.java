package io.waystation.broker.group.pending;

import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * A producer's request to commit or roll back a transaction.
 *
 * @param position the log position of the half message
 * @param producerGroup the requesting producer group, which must own the half message
 * @param isCommit true to commit the message, false to roll it back
 * @param isCheckResponse whether this is the response to a transaction check
 * @param matches tests whether a stored message is the one that the request refers to. The position
 *     alone is not enough, because positions can be reused. That happens after a restore from
 *     backup and, with earlier releases, after a master fails under {@code async} replication
 */
public record TransactionEnd(
        long position,
        String producerGroup,
        boolean isCommit,
        boolean isCheckResponse,
        Predicate<ByteBuffer> matches) {
    /**
     * Creates a request that identifies the half message by its position and producer group only.
     */
    public TransactionEnd(
            long position, String producerGroup, boolean isCommit, boolean isCheckResponse) {
        this(position, producerGroup, isCommit, isCheckResponse, message -> true);
    }
}
