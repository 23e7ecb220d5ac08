package io.waystation.management.monitoring.metrics;

import io.waystation.client.GroupTopics;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.internal.call.HeadCalls;
import io.waystation.internal.call.HeadCalls.Delay;
import io.waystation.internal.call.None;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.core.connect.Requests;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The latest {@link ConsumerHealth} of all consumer groups. A broker group that cannot report keeps
 * its last figures, so that an outage clears no alarm. Not thread-safe.
 */
public final class ConsumerSamples {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerSamples.class);

    private Map<String, List<ConsumerHealth>> byBrokerGroup = Map.of();
    private Map<String, ConsumerHealth> latest = Map.of();

    /** Sends two requests to each master. Blocks. */
    public void poll(Cluster cluster, List<BrokerGroup> brokerGroups) {
        Set<String> existing =
                cluster.groups().stream().map(ConsumerGroup::name).collect(Collectors.toSet());
        boolean isComplete = !brokerGroups.isEmpty() && BrokerGroup.allHaveMasters(brokerGroups);
        Map<String, List<ConsumerHealth>> polled =
                new HashMap<>(isComplete ? Map.of() : byBrokerGroup);
        Requests.map(brokerGroups, each -> Map.entry(each.name(), read(cluster, each.name())))
                .forEach(each -> polled.put(each.getKey(), each.getValue()));
        byBrokerGroup = polled;
        // The dead-letter topic of a deleted group remains.
        latest =
                polled.values().stream()
                        .flatMap(List::stream)
                        .filter(each ->
                                existing.contains(each.group())
                                        || (!isComplete && latest.containsKey(each.group())))
                        .collect(
                                Collectors.toMap(
                                        ConsumerHealth::group, each -> each, ConsumerHealth::plus));
    }

    private List<ConsumerHealth> read(Cluster cluster, String brokerGroup) {
        try {
            GroupTopics master = cluster.admin().topicsOf(brokerGroup);
            List<ConsumerHealth> figures = new ArrayList<>();
            for (Delay each : cluster.call(master.master(), HeadCalls.DELAYS, None.NONE).groups()) {
                figures.add(
                        new ConsumerHealth(
                                each.group(),
                                each.delayMs(),
                                isAbsent(each.group(), each.members()),
                                0));
            }
            cluster.call(master.master(), DeadLetterCalls.COUNT, None.NONE)
                    .byGroup()
                    .forEach((group, count) ->
                            figures.add(new ConsumerHealth(group, 0, false, count.pending())));
            return figures;
        } catch (WaystationException e) {
            LOG.debug("Failed to read the consumers of {}: {}", brokerGroup, e.toString());
            return byBrokerGroup.getOrDefault(brokerGroup, List.of());
        }
    }

    /** Keeps the last verdict while a new master does not know the members yet. */
    private boolean isAbsent(String group, long members) {
        ConsumerHealth last = latest.get(group);
        return members < 0 ? last != null && last.isAbsent() : members == 0;
    }

    public List<ConsumerHealth> latest() {
        return List.copyOf(latest.values());
    }
}
