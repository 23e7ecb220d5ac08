package io.waystation.broker.group;

/**
 * A pair of a consumer group and a queue identifier, as returned by {@link TopicSettings#queue}.
 */
record QueueKey(String group, long queue) {}
