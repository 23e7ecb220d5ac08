package io.waystation.client;

/** A message between its pull and the commit of its offset. Guarded by its queue's reader. */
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
