package io.waystation.wire.body;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The request body of LOCK_BATCH_MQ and UNLOCK_BATCH_MQ: the queues that a group member locks or
 * unlocks.
 */
public final class LockBatchRequest {

    private final String consumerGroup;
    private final String clientId;
    private final boolean onlyThisBroker;
    private final Set<MessageQueue> queues;

    public LockBatchRequest(
            String consumerGroup,
            String clientId,
            boolean onlyThisBroker,
            Set<MessageQueue> queues) {
        this.consumerGroup = consumerGroup;
        this.clientId = clientId;
        this.onlyThisBroker = onlyThisBroker;
        this.queues = Collections.unmodifiableSet(new LinkedHashSet<>(queues));
    }

    /** Decodes the request body of LOCK_BATCH_MQ or UNLOCK_BATCH_MQ. */
    public static LockBatchRequest decode(byte[] body) {
        JsonObject in = JsonReader.object(body);
        return new LockBatchRequest(
                in.requiredText("consumerGroup"),
                in.requiredText("clientId"),
                in.bool("onlyThisBroker", false),
                new LinkedHashSet<>(in.objects("mqSet", MessageQueue::decode)));
    }

    public byte[] encode() {
        return JsonWriter.object(out ->
                out.field("clientId", clientId)
                        .field("consumerGroup", consumerGroup)
                        .objects("mqSet", queues, MessageQueue::write)
                        .field("onlyThisBroker", onlyThisBroker));
    }

    public String consumerGroup() {
        return consumerGroup;
    }

    public String clientId() {
        return clientId;
    }

    public boolean onlyThisBroker() {
        return onlyThisBroker;
    }

    public Set<MessageQueue> queues() {
        return queues;
    }
}
