package io.waystation.system.client;

/**
 * The result of a send.
 *
 * @param status the name of the client's send status, {@code SEND_OK} on success
 * @param msgId the client-generated message id
 * @param offsetMsgId the server-generated message id; a comma-separated list for a batch
 * @param queue the queue in which the message was stored
 * @param offset the queue offset of the message, or of the first message of a batch
 */
public record Sent(String status, String msgId, String offsetMsgId, QueueRef queue, long offset) {

    public boolean ok() {
        return status.equals("SEND_OK");
    }
}
