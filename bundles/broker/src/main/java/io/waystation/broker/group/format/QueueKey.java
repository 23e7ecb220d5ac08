package io.waystation.broker.group.format;

/**
 * A pair of a consumer group and a queue identifier, as returned by {@link TopicSettings#queue}.
 */
public record QueueKey(String group, long queue) {}
