package io.waystation.internal.call;

/** A request that only names a topic. */
public record TopicName(String topic) {}
