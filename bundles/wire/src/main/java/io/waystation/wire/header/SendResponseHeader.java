package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;

/** Header of the response to a send. */
public final class SendResponseHeader {

    /** The field that holds the {@code RecallHandle} of a scheduled message. */
    public static final String RECALL_HANDLE = "recallHandle";

    private static final String MSG_ID = "msgId";
    private static final String QUEUE_ID = "queueId";
    private static final String QUEUE_OFFSET = "queueOffset";
    private static final String TRANSACTION_ID = "transactionId";

    /**
     * Waystation's own field: a character for each message up to the last repeat, 1 for a repeat.
     */
    private static final String REPEATS = "repeats";

    private final String messageId;
    private final int queueId;
    private final long queueOffset;
    private final @Nullable String transactionId;
    private final @Nullable String recallHandle;
    private final String repeats;

    private SendResponseHeader(RemotingCommand in) {
        messageId = in.requiredText(MSG_ID);
        queueId = in.requiredInt(QUEUE_ID);
        queueOffset = in.requiredLong(QUEUE_OFFSET);
        transactionId = in.optionalText(TRANSACTION_ID);
        recallHandle = in.optionalText(RECALL_HANDLE);
        repeats = in.optionalText(REPEATS, "");
    }

    public static SendResponseHeader decode(RemotingCommand response) {
        return new SendResponseHeader(response);
    }

    /**
     * Adds the header fields to a send response.
     *
     * @param messageId the broker-assigned (offset) message id; for a batch, all ids separated by
     *     commas
     * @param queueOffset the message's queue offset; for a batch, that of the first message
     * @param transactionId the producer-assigned message id (the UNIQ_KEY property)
     */
    public static RemotingCommand write(
            RemotingCommand response,
            String messageId,
            int queueId,
            long queueOffset,
            @Nullable String transactionId) {
        // Clients read MSG_REGION and TRACE_ON without checking that they are present.
        return response.add(MSG_ID, messageId)
                .add(QUEUE_ID, queueId)
                .add(QUEUE_OFFSET, queueOffset)
                .addIfPresent(TRANSACTION_ID, transactionId)
                .add("MSG_REGION", "DefaultRegion")
                .add("TRACE_ON", "true");
    }

    /** Marks the messages of a send that were not stored because they are repeats, by index. */
    public static RemotingCommand writeRepeats(RemotingCommand response, BitSet indexes) {
        StringBuilder flags = new StringBuilder();
        for (int i = 0; i < indexes.length(); i++) {
            flags.append(indexes.get(i) ? '1' : '0');
        }
        return indexes.isEmpty() ? response : response.add(REPEATS, flags.toString());
    }

    /** Adds the fields that clients read even when a send is refused. */
    public static RemotingCommand writeRefused(RemotingCommand response) {
        return response.add("MSG_REGION", "DefaultRegion").add("TRACE_ON", "true");
    }

    public String messageId() {
        return messageId;
    }

    public int queueId() {
        return queueId;
    }

    public long queueOffset() {
        return queueOffset;
    }

    public @Nullable String transactionId() {
        return transactionId;
    }

    public @Nullable String recallHandle() {
        return recallHandle;
    }

    /** Returns whether the message at an index of the send was a repeat of a stored one. */
    public boolean isRepeat(int index) {
        return index < repeats.length() && repeats.charAt(index) == '1';
    }
}
