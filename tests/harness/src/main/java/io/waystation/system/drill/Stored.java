package io.waystation.system.drill;

import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;

/** A message that was read back. */
public record Stored(String key, String msgId, QueueRef queue, long offset, boolean bodyIntact) {

    /** What the checker needs of a message. */
    public static Stored of(Received message) {
        boolean intact = message.body().equals(Payload.body(message.keys()));
        return new Stored(
                message.keys(), message.msgId(), message.queue(), message.offset(), intact);
    }
}
