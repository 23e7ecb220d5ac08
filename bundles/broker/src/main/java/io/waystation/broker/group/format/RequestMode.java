package io.waystation.broker.group.format;

/**
 * The mode in which a consumer group consumes a topic.
 *
 * @param isPop true for POP, false for pull
 * @param sharedQueues RocketMQ's {@code popShareQueueNum}: with POP, each member also reads the
 *     queues of this many following members; 0 or less means that all members read all queues
 */
public record RequestMode(String group, String topic, boolean isPop, int sharedQueues) {}
