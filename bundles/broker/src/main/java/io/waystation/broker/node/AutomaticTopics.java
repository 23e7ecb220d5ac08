package io.waystation.broker.node;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.TopicCommands;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.env.SerialExecutor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Propagates auto-created topics to all broker groups: when a send has created a topic in one
 * group, the master of every other group creates it too. Does nothing if topic auto-creation is
 * disabled, or this group is weaker than another. Confined to the group's executor.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class AutomaticTopics {
    private static final Logger LOG = LoggerFactory.getLogger(AutomaticTopics.class);
    private static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TOPICS_PER_POLL_MAX = 1_000;

    private final BrokerContext context;
    private final TopicCommands topicCommands;
    private final RoutePublisher routes;
    private final SerialExecutor executor;

    /**
     * The topics that were deleted in this broker group but still exist in other groups. They must
     * not be auto-created here again.
     */
    private final Set<String> deleted = new HashSet<>();

    /**
     * The most recent snapshot of the cluster's auto-created topics that was fully applied to this
     * group. Polls do nothing until the snapshot changes.
     */
    private Map<String, TopicRoute> lastSynced = Map.of();

    AutomaticTopics(
            BrokerContext context,
            TopicCommands topicCommands,
            RoutePublisher routes,
            SerialExecutor executor) {
        this.context = context;
        this.topicCommands = topicCommands;
        this.routes = routes;
        this.executor = executor;
    }

    /**
     * Creates the auto-created topics of other groups that are missing in this group, and schedules
     * itself to run again in one second.
     */
    void poll() {
        executor.schedule(TICK_NS, this::poll);
        Map<String, TopicRoute> desired = context.routes().automaticTopics();
        routes.refreshDurability();
        boolean isEnabled = context.replica().isMaster() && routes.createsTopics();
        if (!isEnabled) {
            lastSynced = Map.of();
        } else if (desired != lastSynced) {
            createMissing(desired);
        }
    }

    private void createMissing(Map<String, TopicRoute> desired) {
        deleted.retainAll(desired.keySet());
        List<TopicRoute> missing =
                desired.values().stream()
                        .filter(topic -> context.view().topic(topic.topic()) == null)
                        .filter(topic -> !deleted.contains(topic.topic()))
                        .limit(TOPICS_PER_POLL_MAX)
                        .toList();
        missing.forEach(topic -> topicCommands.putTopic(settings(topic), new CreationReply(topic)));
        if (missing.isEmpty()) {
            lastSynced = desired;
        }
    }

    private static TopicSettings settings(TopicRoute topic) {
        return new TopicSettings(
                topic.topic(),
                0,
                topic.readQueues(),
                topic.writeQueues(),
                topic.permissions(),
                topic.systemFlag(),
                false);
    }

    /**
     * Records that topics were deleted in this group, so that they are not recreated while other
     * groups still have them.
     */
    void deleted(Collection<TopicSettings> topics) {
        topics.stream()
                .map(TopicSettings::name)
                .filter(context.routes().automaticTopics()::containsKey)
                .forEach(deleted::add);
    }

    /**
     * Returns whether a topic may be auto-created, which is not the case if an operator has
     * assigned it to specific groups.
     */
    boolean mayAutoCreate(String topic) {
        return context.routes().queues(topic).values().stream().allMatch(TopicRoute::isAutomatic);
    }

    /** Logs the result of a topic creation. The next poll retries a failed one. */
    private record CreationReply(TopicRoute topic) implements Reply<TopicSettings> {
        @Override
        public void done(TopicSettings created) {
            LOG.debug("Created topic {} in this group", topic.topic());
        }

        @Override
        public void refused(Refusal refusal) {
            LOG.debug(
                    "Failed to create topic {} in this group; will retry: {}",
                    topic.topic(),
                    refusal.text());
        }
    }
}
