package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Header of the responses to POP_MESSAGE and CHANGE_MESSAGE_INVISIBLETIME. */
public final class PopResponseHeader {

    private static final String POP_TIME = "popTime";
    private static final String INVISIBLE_TIME = "invisibleTime";
    private static final String REVIVE_QUEUE = "reviveQid";
    private static final String REST = "restNum";
    private static final String START_OFFSETS = "startOffsetInfo";
    private static final String OFFSETS = "msgOffsetInfo";
    private static final String ATTEMPTS = "orderCountInfo";

    private final long popTimeMs;
    private final long invisibleMs;
    private final int reviveQueue;
    private final long rest;
    private final @Nullable String startOffsets;
    private final @Nullable String offsets;
    private final @Nullable String attempts;

    private PopResponseHeader(RemotingCommand in) {
        popTimeMs = in.requiredLong(POP_TIME);
        invisibleMs = in.requiredLong(INVISIBLE_TIME);
        reviveQueue = in.requiredInt(REVIVE_QUEUE);
        rest = in.optionalLong(REST, 0);
        startOffsets = in.optionalText(START_OFFSETS);
        offsets = in.optionalText(OFFSETS);
        attempts = in.optionalText(ATTEMPTS);
    }

    public static PopResponseHeader decode(RemotingCommand response) {
        return new PopResponseHeader(response);
    }

    /**
     * Adds the header fields that the responses to POP_MESSAGE and CHANGE_MESSAGE_INVISIBLETIME
     * have in common.
     */
    public static RemotingCommand write(
            RemotingCommand response, long popTimeMs, long invisibleMs, int reviveQueue) {
        return response.add(POP_TIME, popTimeMs)
                .add(INVISIBLE_TIME, invisibleMs)
                .add(REVIVE_QUEUE, reviveQueue);
    }

    /**
     * Adds the number of messages that remain available. Every response to POP_MESSAGE needs this
     * field.
     */
    public static RemotingCommand writeRest(RemotingCommand response, long rest) {
        return response.add(REST, rest);
    }

    /**
     * Adds the queue offsets of the messages that the response body contains.
     *
     * @param attempts for an ordered POP, the encoded number of previous deliveries of each
     *     message; otherwise null
     */
    public static RemotingCommand writeOffsets(
            RemotingCommand response, List<Offsets> queues, @Nullable String attempts) {
        StringBuilder starts = new StringBuilder();
        StringBuilder all = new StringBuilder();
        for (Offsets queue : queues) {
            if (starts.length() > 0) {
                starts.append(';');
                all.append(';');
            }
            String name = queue.retryMark + ' ' + queue.queueId + ' ';
            starts.append(name).append(queue.offsets.get(0));
            all.append(name);
            for (int i = 0; i < queue.offsets.size(); i++) {
                all.append(i == 0 ? "" : ",").append(queue.offsets.get(i));
            }
        }
        return response.add(START_OFFSETS, starts.toString())
                .add(OFFSETS, all.toString())
                .addIfPresent(ATTEMPTS, attempts);
    }

    /**
     * The offsets, in ascending order, of the messages from one queue in a POP response. The list
     * is never empty.
     */
    public static final class Offsets {
        private final String retryMark;
        private final int queueId;
        private final List<Long> offsets;

        /**
         * Creates the offset list of one queue.
         *
         * @param retryMark see {@link io.waystation.wire.message.PopCheck#retryMark}
         */
        public Offsets(String retryMark, int queueId, List<Long> offsets) {
            this.retryMark = retryMark;
            this.queueId = queueId;
            this.offsets = offsets;
        }
    }

    public long popTimeMs() {
        return popTimeMs;
    }

    public long invisibleMs() {
        return invisibleMs;
    }

    public int reviveQueue() {
        return reviveQueue;
    }

    public long rest() {
        return rest;
    }

    public @Nullable String startOffsets() {
        return startOffsets;
    }

    /**
     * Returns the lowest offset among one queue's messages in the body.
     *
     * @param retryMark see {@link io.waystation.wire.message.PopCheck#retryMark}
     * @throws WireException if the body has no message of that queue
     */
    public long startOffset(String retryMark, int queueId) {
        String queue = retryMark + ' ' + queueId + ' ';
        for (String part : String.valueOf(startOffsets).split(";", 0)) {
            if (part.startsWith(queue)) {
                return Long.parseLong(part.substring(queue.length()));
            }
        }
        throw new WireException(
                ResponseCode.SYSTEM_ERROR, "no offset of " + queue + "in " + startOffsets);
    }

    public @Nullable String offsets() {
        return offsets;
    }

    /**
     * Returns the encoded number of previous deliveries of each message in an ordered POP response,
     * or null.
     */
    public @Nullable String attempts() {
        return attempts;
    }
}
