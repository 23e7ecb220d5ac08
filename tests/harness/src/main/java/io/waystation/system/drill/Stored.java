package io.waystation.system.drill;

import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;

/** A message that a test read back from the server in order to verify it. */
public record Stored(String key, String msgId, QueueRef queue, long offset, boolean bodyIntact) {

    /**
     * Extracts the fields that {@link DeliveryChecker} needs from a received message, and verifies
     * its body.
     */
    public static Stored of(Received message) {
        boolean intact = message.body().equals(Payload.body(message.keys()));
        return new Stored(
                message.keys(), message.msgId(), message.queue(), message.offset(), intact);
    }
}
