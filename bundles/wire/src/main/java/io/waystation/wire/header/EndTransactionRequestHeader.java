package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of END_TRANSACTION. */
public final class EndTransactionRequestHeader {

    private final @Nullable String topic;
    private final String producerGroup;
    private final long tranStateTableOffset;
    private final long commitLogOffset;
    private final int commitOrRollback;
    private final boolean fromTransactionCheck;
    private final String messageId;
    private final @Nullable String transactionId;

    private EndTransactionRequestHeader(RemotingCommand in) {
        topic = in.optionalText("topic");
        producerGroup = in.requiredText("producerGroup");
        tranStateTableOffset = in.requiredLong("tranStateTableOffset");
        commitLogOffset = in.requiredLong("commitLogOffset");
        commitOrRollback = in.requiredInt("commitOrRollback");
        fromTransactionCheck = in.optionalBoolean("fromTransactionCheck", false);
        messageId = in.requiredText("msgId");
        transactionId = in.optionalText("transactionId");
    }

    public static EndTransactionRequestHeader decode(RemotingCommand request) {
        return new EndTransactionRequestHeader(request);
    }

    public @Nullable String topic() {
        return topic;
    }

    public String producerGroup() {
        return producerGroup;
    }

    /** Returns the queue offset of the half message. */
    public long tranStateTableOffset() {
        return tranStateTableOffset;
    }

    /** Returns the physical offset of the half message. */
    public long commitLogOffset() {
        return commitLogOffset;
    }

    /** Returns the outcome: 8 for commit, 12 for rollback, 0 for unknown. */
    public int commitOrRollback() {
        return commitOrRollback;
    }

    public boolean fromTransactionCheck() {
        return fromTransactionCheck;
    }

    public String messageId() {
        return messageId;
    }

    public @Nullable String transactionId() {
        return transactionId;
    }
}
