package io.waystation.wire.body;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/** The response body of LOCK_BATCH_MQ: the queues whose locks the member now holds. */
public final class LockBatchResponse {

    private static final String FIELD = "lockOKMQSet";

    private final Set<MessageQueue> locked;

    public LockBatchResponse(Set<MessageQueue> locked) {
        this.locked = Collections.unmodifiableSet(new LinkedHashSet<>(locked));
    }

    /** Decodes the response body of LOCK_BATCH_MQ. */
    public static LockBatchResponse decode(byte[] body) {
        return new LockBatchResponse(
                new LinkedHashSet<>(JsonReader.object(body).objects(FIELD, MessageQueue::decode)));
    }

    public byte[] encode() {
        return JsonWriter.object(out -> out.objects(FIELD, locked, MessageQueue::write));
    }

    public Set<MessageQueue> locked() {
        return locked;
    }
}
