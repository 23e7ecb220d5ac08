package io.waystation.system.drill;

import io.waystation.system.client.QueueRef;

/**
 * A message that the server has answered for.
 *
 * @param producer who sent it
 * @param sequence its number among those of its producer
 * @param queue where the answer said that it is
 * @param offset the offset in the answer
 */
public record Acknowledged(
        String producer, long sequence, String msgId, QueueRef queue, long offset) {

    /** Names the message in its keys and its body. */
    public String key() {
        return Payload.key(producer, sequence);
    }
}
