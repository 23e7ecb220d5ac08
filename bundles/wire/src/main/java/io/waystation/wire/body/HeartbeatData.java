package io.waystation.wire.body;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The request body of HEART_BEAT: a client's id and its producer and consumer groups. */
public final class HeartbeatData {

    private final String clientId;
    private final List<String> producerGroups;
    private final List<ConsumerData> consumers;
    private final int fingerprint;
    private final boolean withoutSubscriptions;

    private HeartbeatData(
            String clientId,
            List<String> producerGroups,
            List<ConsumerData> consumers,
            int fingerprint,
            boolean withoutSubscriptions) {
        this.clientId = clientId;
        this.producerGroups = Collections.unmodifiableList(new ArrayList<>(producerGroups));
        this.consumers = Collections.unmodifiableList(new ArrayList<>(consumers));
        this.fingerprint = fingerprint;
        this.withoutSubscriptions = withoutSubscriptions;
    }

    public HeartbeatData(
            String clientId, List<String> producerGroups, List<ConsumerData> consumers) {
        this(clientId, producerGroups, consumers, 0, false);
    }

    /** Decodes the request body of HEART_BEAT. */
    public static HeartbeatData decode(byte[] body) {
        JsonObject in = JsonReader.object(body);
        return new HeartbeatData(
                in.requiredText("clientID"),
                in.objects("producerDataSet", producer -> producer.requiredText("groupName")),
                in.objects("consumerDataSet", ConsumerData::decode),
                in.intValue("heartbeatFingerprint", 0),
                in.bool("withoutSub", false));
    }

    public byte[] encode() {
        return JsonWriter.object(out ->
                out.field("clientID", clientId)
                        .objects("consumerDataSet", consumers, ConsumerData::write)
                        .field("heartbeatFingerprint", fingerprint)
                        .objects(
                                "producerDataSet",
                                producerGroups,
                                (group, in) -> in.field("groupName", group))
                        .field("withoutSub", withoutSubscriptions));
    }

    public String clientId() {
        return clientId;
    }

    public List<String> producerGroups() {
        return producerGroups;
    }

    public List<ConsumerData> consumers() {
        return consumers;
    }

    /**
     * Returns the fingerprint with which a version 2 heartbeat identifies its subscriptions, or 0
     * for an earlier heartbeat version.
     */
    public int fingerprint() {
        return fingerprint;
    }

    /** Returns whether the heartbeat omits the subscriptions because they are unchanged. */
    public boolean withoutSubscriptions() {
        return withoutSubscriptions;
    }
}
