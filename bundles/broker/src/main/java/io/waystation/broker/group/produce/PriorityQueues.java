package io.waystation.broker.group.produce;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.limits.PlacementProperties;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Chooses the queues of priority topics and of their retries
 * (docs/design/clients.md#priority-topics). Stateless.
 */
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
     * Returns the settings that give the POP retry topic of a priority topic a queue for each
     * priority, or null if it has them already or is any other topic.
     */
    static @Nullable TopicSettings widenedRetryTopic(TopicSettings topic, Overlay overlay) {
        if (!Names.isPopRetryV2(topic.name())) {
            return null;
        }
        TopicSettings origin = overlay.topic(Names.topicOfPopRetryV2(topic.name()));
        if (origin == null || !origin.isPriority()) {
            return null;
        }
        int queues = Math.max(topic.queues(), origin.queues());
        TopicSettings widened =
                new TopicSettings(
                        topic.name(),
                        topic.number(),
                        queues,
                        queues,
                        (topic.permissions() & ~TopicSettings.MESSAGE_TYPE)
                                | TopicSettings.PRIORITY_TYPE,
                        topic.systemFlag(),
                        topic.isOrdered());
        return widened.equals(topic) ? null : widened;
    }
}
