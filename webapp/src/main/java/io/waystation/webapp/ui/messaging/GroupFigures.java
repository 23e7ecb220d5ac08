package io.waystation.webapp.ui.messaging;

import io.waystation.management.core.connect.Load;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.monitoring.metrics.ConsumerHealth;
import io.waystation.management.monitoring.metrics.History;
import io.waystation.management.service.Operator;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The figures of one row in the list of consumer groups. An unknown number is -1. Immutable.
 *
 * @param delayMs the age of the oldest unfinished message at the last sample
 * @param deadLetters the pending dead letters at the last sample
 */
record GroupFigures(Load load, long members, long delayMs, long deadLetters) {
    static final GroupFigures UNKNOWN = new GroupFigures(Load.UNKNOWN, -1, -1, -1);

    static final Comparator<GroupFigures> WORST_FIRST =
            Comparator.comparingLong(GroupFigures::delayMs)
                    .thenComparingLong(GroupFigures::deadLetters)
                    .thenComparingLong(figures -> figures.load.messages())
                    .reversed();

    /** Asks the brokers about some groups. Blocks. */
    static Map<String, GroupFigures> read(Operator operator, Collection<String> names) {
        ConsumerGroups groups = operator.feature(ConsumerGroups.class);
        Map<String, Load> loads = groups.loads(names);
        Map<String, Integer> members = groups.memberCounts(names);
        Optional<Map<String, ConsumerHealth>> health = operator.feature(History.class).consumers();
        return names.stream()
                .collect(Collectors.toMap(name -> name, name -> of(name, loads, members, health)));
    }

    /** A sample omits the groups for which nothing waits. */
    static GroupFigures of(
            String group,
            Map<String, Load> loads,
            Map<String, Integer> members,
            Optional<Map<String, ConsumerHealth>> sample) {
        Optional<ConsumerHealth> health =
                sample.map(all -> all.getOrDefault(group, new ConsumerHealth(group, 0, false, 0)));
        return new GroupFigures(
                loads.getOrDefault(group, Load.UNKNOWN),
                members.getOrDefault(group, -1),
                health.map(ConsumerHealth::delayMs).orElse(-1L),
                health.map(ConsumerHealth::deadLetters).orElse(-1L));
    }
}
