package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of VIEW_MESSAGE_BY_ID. */
public final class ViewMessageRequestHeader {

    private final long physicalOffset;
    private final @Nullable String topic;

    private ViewMessageRequestHeader(RemotingCommand in) {
        physicalOffset = in.requiredLong("offset");
        topic = in.optionalText("topic");
    }

    public static ViewMessageRequestHeader decode(RemotingCommand request) {
        return new ViewMessageRequestHeader(request);
    }

    public long physicalOffset() {
        return physicalOffset;
    }

    /** Returns the topic, which only 5.x clients send. */
    public @Nullable String topic() {
        return topic;
    }
}
