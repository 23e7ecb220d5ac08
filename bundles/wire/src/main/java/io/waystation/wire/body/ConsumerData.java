package io.waystation.wire.body;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A consumer group's settings and subscriptions, as a member reports them in its heartbeat. */
public final class ConsumerData {

    // These arrays are in the order of RocketMQ's enum constants.
    private static final String[] TYPES = {"CONSUME_ACTIVELY", "CONSUME_PASSIVELY", "CONSUME_POP"};
    private static final String[] MODELS = {"BROADCASTING", "CLUSTERING"};
    private static final String[] STARTS = {
        "CONSUME_FROM_LAST_OFFSET",
        "CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST",
        "CONSUME_FROM_MIN_OFFSET",
        "CONSUME_FROM_MAX_OFFSET",
        "CONSUME_FROM_FIRST_OFFSET",
        "CONSUME_FROM_TIMESTAMP"
    };

    private final String groupName;
    private final String consumeType;
    private final String messageModel;
    private final String consumeFromWhere;
    private final List<SubscriptionData> subscriptions;

    public ConsumerData(
            String groupName,
            String consumeType,
            String messageModel,
            String consumeFromWhere,
            List<SubscriptionData> subscriptions) {
        this.groupName = groupName;
        this.consumeType = consumeType;
        this.messageModel = messageModel;
        this.consumeFromWhere = consumeFromWhere;
        this.subscriptions = Collections.unmodifiableList(new ArrayList<>(subscriptions));
    }

    static ConsumerData decode(JsonObject in) {
        return new ConsumerData(
                in.requiredText("groupName"),
                constant(in.text("consumeType", "CONSUME_PASSIVELY"), TYPES),
                constant(in.text("messageModel", "CLUSTERING"), MODELS),
                constant(in.text("consumeFromWhere", "CONSUME_FROM_LAST_OFFSET"), STARTS),
                in.objects("subscriptionDataSet", SubscriptionData::decode));
    }

    /**
     * Normalizes an enum value. The C++ client sends ordinals, and the Go client sends names in
     * mixed case.
     */
    private static String constant(String sent, String[] names) {
        for (int i = 0; i < names.length; i++) {
            if (names[i].equalsIgnoreCase(sent) || Integer.toString(i).equals(sent)) {
                return names[i];
            }
        }
        return sent;
    }

    void write(JsonWriter out) {
        out.field("consumeFromWhere", consumeFromWhere)
                .field("consumeType", consumeType)
                .field("groupName", groupName)
                .field("messageModel", messageModel)
                .objects("subscriptionDataSet", subscriptions, SubscriptionData::write)
                .field("unitMode", false);
    }

    public String groupName() {
        return groupName;
    }

    /**
     * Returns the consumer type: CONSUME_ACTIVELY (pull), CONSUME_PASSIVELY (push) or CONSUME_POP.
     */
    public String consumeType() {
        return consumeType;
    }

    /** Returns the consumer group's message model, CLUSTERING or BROADCASTING. */
    public String messageModel() {
        return messageModel;
    }

    /**
     * Returns where the group starts consuming if it has no committed offset:
     * CONSUME_FROM_LAST_OFFSET, CONSUME_FROM_FIRST_OFFSET or CONSUME_FROM_TIMESTAMP.
     */
    public String consumeFromWhere() {
        return consumeFromWhere;
    }

    public List<SubscriptionData> subscriptions() {
        return subscriptions;
    }
}
