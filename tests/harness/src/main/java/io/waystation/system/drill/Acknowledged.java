package io.waystation.system.drill;

import io.waystation.system.client.QueueRef;

/**
 * A message that the server has acknowledged.
 *
 * @param producer the name of the producer
 * @param sequence the message's sequence number within its producer
 * @param queue the queue in the acknowledgement
 * @param offset the queue offset in the acknowledgement
 */
public record Acknowledged(
        String producer, long sequence, String msgId, QueueRef queue, long offset) {

    /**
     * Returns the message's unique key, built from the producer name and sequence number. The key
     * appears in both the message's keys and its body.
     */
    public String key() {
        return Payload.key(producer, sequence);
    }
}
