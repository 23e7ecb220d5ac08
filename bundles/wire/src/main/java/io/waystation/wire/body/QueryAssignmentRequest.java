package io.waystation.wire.body;

/**
 * The request body of QUERY_ASSIGNMENT, with which a group member requests its queue assignment for
 * a topic.
 */
public final class QueryAssignmentRequest {

    private final String topic;
    private final String consumerGroup;
    private final String clientId;
    private final String strategyName;
    private final String messageModel;

    private QueryAssignmentRequest(JsonObject in) {
        topic = in.requiredText("topic");
        consumerGroup = in.requiredText("consumerGroup");
        clientId = in.requiredText("clientId");
        strategyName = in.text("strategyName", "AVG");
        messageModel = in.text("messageModel", "CLUSTERING");
    }

    /** Decodes the request body of QUERY_ASSIGNMENT. */
    public static QueryAssignmentRequest decode(byte[] body) {
        return new QueryAssignmentRequest(JsonReader.object(body));
    }

    public String topic() {
        return topic;
    }

    public String consumerGroup() {
        return consumerGroup;
    }

    public String clientId() {
        return clientId;
    }

    /** Returns the name of the allocation strategy, such as AVG or AVG_BY_CIRCLE. */
    public String strategyName() {
        return strategyName;
    }

    /** Returns the consumer group's message model, CLUSTERING or BROADCASTING. */
    public String messageModel() {
        return messageModel;
    }
}
