package io.waystation.broker.group;

import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * How a transaction ended.
 *
 * @param position of the half message
 * @param producerGroup that says so: the half message has to be of the same
 * @param isCommit its message is for all to see; else it goes
 * @param isAnswer it was asked for
 * @param matches whether a stored message is the one that the producer means. The position is not
 *     enough: it can be reused after a restore, or after the failure of an {@code async} master of
 *     an earlier release
 */
public record TransactionEnd(
        long position,
        String producerGroup,
        boolean isCommit,
        boolean isAnswer,
        Predicate<ByteBuffer> matches) {
    /** Ends whichever half message of the producer group is at the position. */
    public TransactionEnd(long position, String producerGroup, boolean isCommit, boolean isAnswer) {
        this(position, producerGroup, isCommit, isAnswer, message -> true);
    }
}
