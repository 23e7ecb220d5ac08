package io.waystation.broker.group.metadata;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.TopicSettings;

/**
 * The commands that change topics and consumer groups. Thread-safe; a replica that is not master
 * refuses them.
 */
public interface TopicCommands {
    /** Creates or updates a topic. The topic number in the settings is ignored. */
    void putTopic(TopicSettings settings, Reply<TopicSettings> reply);

    /** Deletes a topic if it exists. Its messages cannot be read unless it is undeleted. */
    void deleteTopic(String name, Completion completion);

    /** Creates or updates a consumer group, and creates its retry topic if that is missing. */
    void putGroup(ConsumerGroupSettings settings, Completion completion);

    /** Creates a consumer group and its retry topic unless they exist. */
    void ensureGroup(String name, Completion completion);

    /** Deletes a consumer group if it exists. */
    void deleteGroup(String name, boolean deletesOffsets, Completion completion);
}
