package io.waystation.broker.group.metadata;

import io.waystation.broker.group.format.TopicSettings;

import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Receives topic changes, and decides which topics a send may create. Called on the group's
 * executor; implementations must not block or throw.
 */
public interface TopicListener {
    /** Called when topics were created, updated or deleted. */
    void onTopics(Collection<TopicSettings> changed, Collection<TopicSettings> deleted);

    /** Called before an undelete writes an offset, to which running consumers must then return. */
    default void onRestoringOffset(ResetLog.Reset reset) {}

    /** Returns the connected consumer groups that subscribe to a topic and do not broadcast. */
    default Collection<String> subscribers(String topic) {
        return List.of();
    }

    /** Returns the topics to which only broadcasting consumer groups are connected. */
    default Set<String> broadcastTopics() {
        return Set.of();
    }

    /**
     * Returns whether a send may automatically create a topic in this group. It may not if an
     * operator has assigned the topic to other groups.
     */
    default boolean mayCreateTopic(String topic) {
        return true;
    }
}
