package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.limits.PropertyLimit;
import io.waystation.internal.call.DeadLetterCalls.Route;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.stream.IntStream;

/** Chooses how a dead letter reaches its consumer group again. Stateless. */
final class RedeliveryRoute {
    private RedeliveryRoute() {}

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
    static Route of(
            GroupView view, String group, @Nullable ConsumerData heartbeat, StoredMessage letter) {
        String origin = origin(letter);
        if (origin.isEmpty() && !PropertyLimit.mayLackOptional(letter.propertiesBytes())) {
            return Route.NO_ORIGIN;
        }
        TopicSettings topic = view.topic(origin);
        Route route =
                heartbeat == null ? byProgress(view, group, topic, letter) : byHeartbeat(heartbeat);
        if (route != Route.POP || topic != null) {
            return route;
        }
        // Only POP needs the origin, for which the letter may have had no room.
        return origin.isEmpty() ? Route.NO_ORIGIN : Route.TOPIC_DELETED;
    }

    private static Route byHeartbeat(ConsumerData heartbeat) {
        if (heartbeat.consumeType().equals("CONSUME_POP")) {
            return Route.POP;
        }
        String retries = Names.retryTopic(heartbeat.groupName());
        if (heartbeat.subscriptions().stream().anyMatch(each -> each.topic().equals(retries))) {
            return Route.PUSH;
        }
        if (heartbeat.messageModel().equals("BROADCASTING")) {
            return Route.BROADCASTING;
        }
        return heartbeat.consumeType().equals("CONSUME_PASSIVELY")
                ? Route.PUSH
                : Route.PULL_CONSUMERS;
    }

    private static Route byProgress(
            GroupView view, String group, @Nullable TopicSettings topic, StoredMessage letter) {
        if (topic != null
                && IntStream.range(0, topic.readQueues())
                        .anyMatch(id -> view.hasPopPosition(group, topic.queue(id)))) {
            return Route.POP;
        }
        TopicSettings retries = view.topic(Names.retryTopic(group));
        if (retries != null && view.offset(group, retries.queue(0)) >= 0) {
            return Route.PUSH;
        }
        // An offset reset erases the POP positions.
        return letter.property(PropertyName.FIRST_POP_TIME) == null ? Route.UNKNOWN : Route.POP;
    }
}
