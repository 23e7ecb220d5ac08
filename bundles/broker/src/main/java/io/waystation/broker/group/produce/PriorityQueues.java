package io.waystation.broker.group.produce;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.limits.PlacementProperties;

import java.nio.ByteBuffer;

/** Chooses the queues of priority topics and of their retries (decision 0126). Stateless. */
final class PriorityQueues {
    private PriorityQueues() {}

    /** Returns the queue of a send to a priority topic. */
    static int queueId(SendCommand command, TopicSettings topic) {
        ByteBuffer properties = command.messages().getFirst().properties();
        if (PlacementProperties.hasShardingKey(properties)
                && command.queueId() != SendCommand.ANY_QUEUE) {
            return command.queueId();
        }
        int priority = PlacementProperties.priority(properties);
        // A client's batch is stored in one queue whatever its priorities are. Only the broker
        // sends batches to a retry topic, and those have one priority.
        boolean isUniform = command.messages().size() == 1 || Names.isRetry(topic.name());
        if (priority >= 0 && isUniform) {
            return Math.min(priority, topic.targetQueues() - 1);
        }
        return command.hasChosenQueue() ? command.queueId() : 0;
    }

    /**
     * Returns the settings that a topic needs. The POP retry topic of a priority topic needs a
     * queue for each priority; any other topic stays as it is.
     */
    static TopicSettings withRetryQueues(TopicSettings topic, Overlay overlay) {
        if (!Names.isPopRetryV2(topic.name())) {
            return topic;
        }
        TopicSettings origin = overlay.topic(topic.name().substring(topic.name().indexOf('+') + 1));
        if (origin == null || !origin.isPriority()) {
            return topic;
        }
        int queues = Math.max(topic.queues(), origin.queues());
        return new TopicSettings(
                topic.name(),
                topic.number(),
                queues,
                queues,
                (topic.permissions() & ~TopicSettings.MESSAGE_TYPE) | TopicSettings.PRIORITY_TYPE,
                topic.systemFlag(),
                topic.isOrdered());
    }
}
