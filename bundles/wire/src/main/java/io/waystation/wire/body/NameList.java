package io.waystation.wire.body;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** Encodes and decodes bodies that consist of one list of names. */
public final class NameList {

    private static final String TOPICS = "topicList";
    private static final String GROUPS = "groupList";
    private static final String CONSUMERS = "consumerIdList";

    private NameList() {}

    /** Encodes the response to a topic-list request: {@code {"topicList":[…]}}. */
    public static byte[] topics(Collection<String> topics) {
        return encode(TOPICS, topics);
    }

    public static List<String> topics(byte[] body) {
        return decode(TOPICS, body);
    }

    /** Encodes the response to QUERY_TOPIC_CONSUME_BY_WHO: {@code {"groupList":[…]}}. */
    public static byte[] groups(Collection<String> groups) {
        return encode(GROUPS, groups);
    }

    public static List<String> groups(byte[] body) {
        return decode(GROUPS, body);
    }

    /** Encodes the response to GET_CONSUMER_LIST_BY_GROUP: {@code {"consumerIdList":[…]}}. */
    public static byte[] consumers(Collection<String> clientIds) {
        return encode(CONSUMERS, clientIds);
    }

    public static List<String> consumers(byte[] body) {
        return decode(CONSUMERS, body);
    }

    private static byte[] encode(String field, Collection<String> names) {
        List<String> copy = new ArrayList<>(names);
        return JsonWriter.object(out -> out.texts(field, copy));
    }

    private static List<String> decode(String field, byte[] body) {
        return Collections.unmodifiableList(JsonReader.object(body).texts(field));
    }
}
