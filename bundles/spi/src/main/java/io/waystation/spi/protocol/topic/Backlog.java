package io.waystation.spi.protocol.topic;

import java.util.List;

/**
 * What a consumer group has yet to consume in a topic.
 *
 * @param messages the number of messages from each queue's oldest unacknowledged one on
 * @param unknownBrokerGroups the groups that did not respond, and are missing from that number
 */
public record Backlog(long messages, List<String> unknownBrokerGroups) {}
