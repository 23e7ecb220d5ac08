package io.waystation.drill;

/**
 * A third-party producer, such as RocketMQ's, that takes part in a drill's workload. It is called
 * from one thread and applies its own retry policy.
 */
@FunctionalInterface
public interface ExternalProducer {

    /**
     * Sends a message and waits for the acknowledgement.
     *
     * @return the message's location according to the acknowledgement
     * @throws RuntimeException if the message is not acknowledged; it may still have been stored
     */
    MessageLocation send(String topic, String body);
}
