package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.header.PullResponseHeader;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The response to a pull. Immutable. */
public final class PullResult {

    private final List<ReceivedMessage> messages;
    private final boolean offsetMoved;
    private final long nextOffset;
    private final long minOffset;
    private final long maxOffset;

    private PullResult(
            List<ReceivedMessage> messages, boolean offsetMoved, PullResponseHeader header) {
        this.messages = Collections.unmodifiableList(messages);
        this.offsetMoved = offsetMoved;
        nextOffset = header.nextBeginOffset();
        minOffset = header.minOffset();
        maxOffset = header.maxOffset();
    }

    /**
     * Decodes a pull response. Throws a {@link WaystationException} if the response code is an
     * error.
     */
    static PullResult read(
            RemotingCommand response, MessageQueue queue, SubscriptionData subscription) {
        switch (response.code()) {
            case ResponseCode.SUCCESS:
            case ResponseCode.PULL_NOT_FOUND:
            case ResponseCode.PULL_RETRY_IMMEDIATELY:
            case ResponseCode.PULL_OFFSET_MOVED:
                break;
            default:
                throw Failures.of(response);
        }
        PullResponseHeader header = PullResponseHeader.decode(response);
        boolean moved = response.code() == ResponseCode.PULL_OFFSET_MOVED;
        List<ReceivedMessage> messages = new ArrayList<>();
        if (response.code() == ResponseCode.SUCCESS) {
            messages = ReceivedMessage.decodeAll(response, view -> queue);
            messages.removeIf(message -> !message.matches(subscription));
        }
        return new PullResult(messages, moved, header);
    }

    /** Returns the matching messages in offset order. */
    public List<ReceivedMessage> messages() {
        return messages;
    }

    /**
     * Returns whether the requested offset was out of range; {@link #nextOffset} is then the
     * nearest valid one.
     */
    public boolean offsetMoved() {
        return offsetMoved;
    }

    /** Returns the offset for the next pull. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Returns the offset of the queue's oldest message. */
    public long minOffset() {
        return minOffset;
    }

    /** Returns the offset that the queue's next message will get. */
    public long maxOffset() {
        return maxOffset;
    }
}
