package io.waystation.client;

/**
 * A message that has been pulled and whose offset is not committed yet. Guarded by the {@link
 * QueueReader} of its queue.
 */
final class Delivery {

    final QueueReader reader;
    final ReceivedMessage message;
    boolean done;

    /** The number of failed listener calls. Only ordered consumers count them. */
    int failures;

    Delivery(QueueReader reader, ReceivedMessage message) {
        this.reader = reader;
        this.message = message;
    }
}
