package io.waystation.broker.group.readers;

import io.waystation.broker.group.format.Subscription;

/**
 * A consumer group that has an offset in a topic.
 *
 * @param isSettled whether it has had that offset for long enough to have chosen its start in the
 *     other broker groups too, if it was going to
 */
public record TopicReader(Subscription subscription, boolean isSettled) {}
