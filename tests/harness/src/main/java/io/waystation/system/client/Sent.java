package io.waystation.system.client;

/**
 * The server's answer to a send.
 *
 * @param status the client's name for it, {@code SEND_OK} when all is well
 * @param msgId the id that the client made
 * @param offsetMsgId the id that the server made; of a batch, several with commas between
 * @param queue where it was stored
 * @param offset its offset there; of a batch, the first one
 */
public record Sent(String status, String msgId, String offsetMsgId, QueueRef queue, long offset) {

    public boolean ok() {
        return status.equals("SEND_OK");
    }
}
