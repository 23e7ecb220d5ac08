package io.waystation.broker.node;

import io.waystation.broker.group.Refusal;
import io.waystation.broker.group.Reply;
import io.waystation.broker.group.TopicSettings;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.route.TopicRoute;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Has topics that a first send has made in one group in all of them: each group's master makes
 * those that it lacks. Where topics are not made on first send, neither are these. For the group's
 * executor.
 */
final class AutomaticTopics {
    private static final Logger LOG = LoggerFactory.getLogger(AutomaticTopics.class);
    private static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int AT_ONCE_MAX = 1_000;

    private final BrokerContext context;
    private final SerialExecutor executor;

    /** Deleted here, and not yet in all other groups: they are not to come back from there. */
    private final Set<String> deleted = new HashSet<>();

    /** Of which none was missing here. */
    private Map<String, TopicRoute> complete = Map.of();

    AutomaticTopics(BrokerContext context, SerialExecutor executor) {
        this.context = context;
        this.executor = executor;
    }

    /** Looks from now on, each second. */
    void look() {
        executor.schedule(TICK_NS, this::look);
        Map<String, TopicRoute> wanted = context.routes().automaticTopics();
        boolean isToBeDone =
                context.options().topics().isMadeOnFirstSend() && context.engine().isMaster();
        if (!isToBeDone) {
            complete = Map.of();
        } else if (wanted != complete) {
            make(wanted);
        }
    }

    private void make(Map<String, TopicRoute> wanted) {
        deleted.retainAll(wanted.keySet());
        List<TopicRoute> missing =
                wanted.values().stream()
                        .filter(topic -> context.view().topic(topic.topic()) == null)
                        .filter(topic -> !deleted.contains(topic.topic()))
                        .limit(AT_ONCE_MAX)
                        .toList();
        missing.forEach(topic -> context.engine().putTopic(settings(topic), new Made(topic)));
        if (missing.isEmpty()) {
            complete = wanted;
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

    /** Topics are gone from this group, of which others have not been told yet. */
    void deleted(Collection<TopicSettings> topics) {
        topics.stream()
                .map(TopicSettings::name)
                .filter(context.routes().automaticTopics()::containsKey)
                .forEach(deleted::add);
    }

    /** Whether a topic can be one: not where an operator has said in which groups it is. */
    boolean mayBe(String topic) {
        return context.routes().queues(topic).values().stream().allMatch(TopicRoute::isAutomatic);
    }

    /** What was not made is tried again. */
    private record Made(TopicRoute topic) implements Reply<TopicSettings> {
        @Override
        public void done(TopicSettings made) {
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
