package io.waystation.management.monitoring.metrics;

import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Topic;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sampled lag and rates of consumer groups and topics. Only the sampler's thread updates it. */
public final class TrafficSamples {
    private static final int GROUPS_MAX = 100;
    private static final int TOPICS_MAX = 50;

    private final LoadTable groups = new LoadTable(GROUPS_MAX, Load::messages);
    private final LoadTable topics = new LoadTable(TOPICS_MAX, Load::perSecond);
    private final JmsSamples jms = new JmsSamples(InstantSource.system());
    private volatile Optional<List<ConsumerHealth>> consumers = Optional.empty();
    private int groupCount;

    /**
     * Polls the next consumer groups and topics.
     *
     * @param brokerGroups the state of the broker groups just before the poll
     */
    public void poll(Cluster cluster, List<BrokerGroup> brokerGroups) {
        try {
            List<String> omitted = Omissions.during(() -> pollLoads(cluster));
            if (!BrokerGroup.allHaveMasters(brokerGroups) || !omitted.isEmpty()) {
                groups.markPartial();
                topics.markPartial();
            }
        } catch (RuntimeException e) {
            groups.invalidate();
            topics.invalidate();
            throw e;
        }
    }

    private void pollLoads(Cluster cluster) {
        List<String> names = cluster.groups().stream().map(ConsumerGroup::name).toList();
        groupCount = names.size();
        groups.poll(names, cluster::groupLoads);
        topics.poll(
                cluster.topics().stream().map(Topic::name).filter(Topic::isUserTopic).toList(),
                cluster::topicLoads);
    }

    public void updateConsumers(List<ConsumerHealth> latest) {
        consumers = Optional.of(latest);
    }

    Optional<List<ConsumerHealth>> consumers() {
        return consumers;
    }

    public JmsSamples jms() {
        return jms;
    }

    LoadTable groups() {
        return groups;
    }

    LoadTable topics() {
        return topics;
    }

    /**
     * Returns the backlogs of the consumer groups that lag the most, for use in alarms and metrics.
     * A group whose request failed keeps its last value, so that an outage clears no alarm.
     */
    public Map<Series, Double> backlogs() {
        Map<Series, Double> values = new HashMap<>();
        groups.lastKnownTop()
                .forEach((name, load) ->
                        values.put(new Series(Measure.BACKLOG, name), (double) load.messages()));
        return values;
    }

    /**
     * Returns the number of consumer groups that {@link #backlogs} omits because of its size limit.
     */
    public int omittedGroups() {
        return Math.max(0, groupCount - GROUPS_MAX);
    }

    /**
     * Adds the values of the charted consumer groups, topics and JMS destinations to a sample for
     * the metrics history.
     */
    public void addCharted(Map<Series, Double> values) {
        groups.addCharted(values, Measure.BACKLOG, Measure.GROUP_OUT);
        topics.addCharted(values, Measure.TOPIC_MESSAGES, Measure.TOPIC_IN);
        jms.addCharted(values);
    }
}
