package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of UPDATE_AND_CREATE_TOPIC. */
public final class CreateTopicRequestHeader {

    private final String topic;
    private final @Nullable String defaultTopic;
    private final int readQueueNums;
    private final int writeQueueNums;
    private final int perm;
    private final String topicFilterType;
    private final int topicSysFlag;
    private final boolean order;
    private final @Nullable String attributes;

    private CreateTopicRequestHeader(RemotingCommand in) {
        topic = in.requiredText("topic");
        defaultTopic = in.optionalText("defaultTopic");
        readQueueNums = in.requiredInt("readQueueNums");
        writeQueueNums = in.requiredInt("writeQueueNums");
        perm = in.requiredInt("perm");
        topicFilterType = in.optionalText("topicFilterType", "SINGLE_TAG");
        topicSysFlag = in.optionalInt("topicSysFlag", 0);
        order = in.optionalBoolean("order", false);
        attributes = in.optionalText("attributes");
    }

    public static CreateTopicRequestHeader decode(RemotingCommand request) {
        return new CreateTopicRequestHeader(request);
    }

    public String topic() {
        return topic;
    }

    public @Nullable String defaultTopic() {
        return defaultTopic;
    }

    public int readQueueNums() {
        return readQueueNums;
    }

    public int writeQueueNums() {
        return writeQueueNums;
    }

    /** Returns the permission bits: 4 read, 2 write, 1 inherit. */
    public int perm() {
        return perm;
    }

    public String topicFilterType() {
        return topicFilterType;
    }

    public int topicSysFlag() {
        return topicSysFlag;
    }

    public boolean order() {
        return order;
    }

    /** Returns the attribute changes in the form {@code +key=value,-key}, or null. */
    public @Nullable String attributes() {
        return attributes;
    }
}
