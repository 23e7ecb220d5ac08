package io.waystation.wire.body;

import io.waystation.wire.message.Priority;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings of a topic. One instance is the response body of GET_TOPIC_CONFIG; a table of them
 * is the response body of GET_ALL_TOPIC_CONFIG.
 */
public final class TopicConfig {

    /**
     * The boolean attribute that makes clients write and read in their own zone whenever possible.
     */
    public static final String LOCAL_FIRST = "local.first";

    /** The attribute with the type of the topic's messages, such as {@code FIFO}. */
    public static final String MESSAGE_TYPE = "message.type";

    private static final String TABLE = "topicConfigTable";

    private final String topicName;
    private final int readQueueNums;
    private final int writeQueueNums;
    private final int perm;
    private final int topicSysFlag;
    private final boolean order;
    private final Map<String, String> attributes;

    /**
     * Creates topic settings without attributes.
     *
     * @param perm a combination of the {@code QueueData.PERM_} bits
     */
    public TopicConfig(
            String topicName, int readQueueNums, int writeQueueNums, int perm, boolean order) {
        this.topicName = topicName;
        this.readQueueNums = readQueueNums;
        this.writeQueueNums = writeQueueNums;
        this.perm = perm;
        this.order = order;
        topicSysFlag = 0;
        attributes = Collections.emptyMap();
    }

    private TopicConfig(TopicConfig settings, int topicSysFlag, Map<String, String> attributes) {
        topicName = settings.topicName;
        readQueueNums = settings.readQueueNums;
        writeQueueNums = settings.writeQueueNums;
        perm = settings.perm;
        order = settings.order;
        this.topicSysFlag = topicSysFlag;
        this.attributes = Collections.unmodifiableMap(attributes);
    }

    /** Returns a copy with the given attribute set. */
    public TopicConfig with(String attribute, String value) {
        Map<String, String> all = new LinkedHashMap<>(attributes);
        all.put(attribute, value);
        return new TopicConfig(this, topicSysFlag, all);
    }

    /** Returns a copy with another {@link #topicSysFlag}. */
    public TopicConfig withSystemFlag(int flag) {
        return new TopicConfig(this, flag, attributes);
    }

    /** Returns a copy with other numbers of queues. */
    public TopicConfig withQueues(int read, int write) {
        return new TopicConfig(
                new TopicConfig(topicName, read, write, perm, order), topicSysFlag, attributes);
    }

    /** Returns a copy with other {@link #perm} bits and another {@link #order}. */
    public TopicConfig withAccess(int newPerm, boolean isOrdered) {
        return new TopicConfig(
                new TopicConfig(topicName, readQueueNums, writeQueueNums, newPerm, isOrdered),
                topicSysFlag,
                attributes);
    }

    private TopicConfig(JsonObject in) {
        topicName = in.requiredText("topicName");
        readQueueNums = in.intValue("readQueueNums", 16);
        writeQueueNums = in.intValue("writeQueueNums", 16);
        perm = in.intValue("perm", QueueData.PERM_READ | QueueData.PERM_WRITE);
        topicSysFlag = in.intValue("topicSysFlag", 0);
        order = in.bool("order", false);
        attributes = Collections.unmodifiableMap(in.textMap("attributes"));
    }

    /** Decodes the settings of one topic. */
    public static TopicConfig decode(byte[] body) {
        return new TopicConfig(JsonReader.object(body));
    }

    /** Decodes a table of topic settings, by topic name. */
    public static Map<String, TopicConfig> decodeTable(byte[] body) {
        return JsonReader.object(body).map(TABLE, TopicConfig::new);
    }

    /** Reads the body of UPDATE_AND_CREATE_TOPIC_LIST. */
    public static List<TopicConfig> decodeList(byte[] body) {
        return JsonReader.object(body).objects("topicConfigList", TopicConfig::new);
    }

    public byte[] encode() {
        return JsonWriter.object(this::write);
    }

    /** Encodes a table of topic settings, by topic name. */
    public static byte[] encodeTable(Map<String, TopicConfig> topics, DataVersion version) {
        Map<String, TopicConfig> copy = new LinkedHashMap<>(topics);
        return JsonWriter.object(out ->
                out.object("dataVersion", version::write).map(TABLE, copy, TopicConfig::write));
    }

    void write(JsonWriter out) {
        out.textMap("attributes", attributes)
                .field("order", order)
                .field("perm", perm)
                .field("readQueueNums", readQueueNums)
                .field("topicFilterType", "SINGLE_TAG")
                .field("topicName", topicName)
                .field("topicSysFlag", topicSysFlag)
                .field("writeQueueNums", writeQueueNums);
    }

    public String topicName() {
        return topicName;
    }

    public int readQueueNums() {
        return readQueueNums;
    }

    public int writeQueueNums() {
        return writeQueueNums;
    }

    /** Returns the permissions as a combination of the {@code QueueData.PERM_} bits. */
    public int perm() {
        return perm;
    }

    public int topicSysFlag() {
        return topicSysFlag;
    }

    public boolean order() {
        return order;
    }

    public Map<String, String> attributes() {
        return attributes;
    }

    /** Returns whether this is a {@linkplain Priority priority} topic. */
    public boolean isPriority() {
        return Priority.TOPIC_TYPE.equals(attributes().get(MESSAGE_TYPE));
    }

    /** Returns this as a priority topic, or as a normal one if it is one now. */
    public TopicConfig withPriority(boolean isOn) {
        return isOn == isPriority()
                ? this
                : with(MESSAGE_TYPE, isOn ? Priority.TOPIC_TYPE : "NORMAL");
    }
}
