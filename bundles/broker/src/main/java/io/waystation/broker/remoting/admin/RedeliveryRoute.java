package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.limits.PropertyLimit;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.stream.IntStream;

/**
 * How a dead letter reaches its consumer group again, or why it cannot. Responses contain the names
 * of the constants, so they must not change.
 */
enum RedeliveryRoute {
    /** Through the group's retry topic, which push consumers read. */
    PUSH,
    /** Through the POP retry topic of the group and the original topic. */
    POP,
    /** The members are pull consumers that do not read the retry topic. */
    PULL_CONSUMERS,
    /** The members broadcast, and so have no retry topic. */
    BROADCASTING,
    /** Nothing shows how the group consumes. */
    UNKNOWN,
    /** The message does not name the topic that it came from. */
    NO_ORIGIN,
    /** The original topic is gone, so nobody can pop from it. */
    TOPIC_DELETED;

    /** Returns the topic that a dead letter came from, or an empty string if that is unknown. */
    static String origin(StoredMessage letter) {
        String topic = letter.property(PropertyName.RETRY_TOPIC);
        // A client can store any text in this property.
        return topic != null && Names.isLegalTopic(topic) && !Names.isRetry(topic) ? topic : "";
    }

    /**
     * Chooses the route by the group's latest heartbeat or, without one, by its stored progress.
     *
     * @param heartbeat null if this broker remembers no member of the group
     */
    static RedeliveryRoute of(
            GroupView view, String group, @Nullable ConsumerData heartbeat, StoredMessage letter) {
        String origin = origin(letter);
        if (origin.isEmpty() && !PropertyLimit.mayLackOptional(letter.propertiesBytes())) {
            return NO_ORIGIN;
        }
        TopicSettings topic = view.topic(origin);
        RedeliveryRoute route =
                heartbeat == null ? byProgress(view, group, topic, letter) : byHeartbeat(heartbeat);
        if (route != POP || topic != null) {
            return route;
        }
        // Only POP needs the origin, for which the letter may have had no room.
        return origin.isEmpty() ? NO_ORIGIN : TOPIC_DELETED;
    }

    private static RedeliveryRoute byHeartbeat(ConsumerData heartbeat) {
        if (heartbeat.consumeType().equals("CONSUME_POP")) {
            return POP;
        }
        String retries = Names.retryTopic(heartbeat.groupName());
        if (heartbeat.subscriptions().stream().anyMatch(each -> each.topic().equals(retries))) {
            return PUSH;
        }
        if (heartbeat.messageModel().equals("BROADCASTING")) {
            return BROADCASTING;
        }
        return heartbeat.consumeType().equals("CONSUME_PASSIVELY") ? PUSH : PULL_CONSUMERS;
    }

    private static RedeliveryRoute byProgress(
            GroupView view, String group, @Nullable TopicSettings topic, StoredMessage letter) {
        if (topic != null
                && IntStream.range(0, topic.readQueues())
                        .anyMatch(id -> view.hasPopPosition(group, topic.queue(id)))) {
            return POP;
        }
        TopicSettings retries = view.topic(Names.retryTopic(group));
        if (retries != null && view.offset(group, retries.queue(0)) >= 0) {
            return PUSH;
        }
        // An offset reset erases the POP positions.
        return letter.property(PropertyName.FIRST_POP_TIME) == null ? UNKNOWN : POP;
    }
}
