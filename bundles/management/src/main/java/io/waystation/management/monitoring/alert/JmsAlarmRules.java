package io.waystation.management.monitoring.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.core.state.BridgeOutline;
import io.waystation.management.core.state.Setting;
import io.waystation.management.monitoring.alert.Alarm.Cause;
import io.waystation.management.monitoring.alert.ThresholdRules.Rule;
import io.waystation.management.monitoring.metrics.JmsLoad;
import io.waystation.management.monitoring.metrics.JmsSample;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives alarms from the figures of all JMS destinations. Not thread-safe. */
public final class JmsAlarmRules {
    private final ThresholdRules<JmsLoad> rules =
            new ThresholdRules<>(
                    List.of(
                            new Rule<>(
                                    "JMS_BACKLOG", Setting.JMS_BACKLOG_MESSAGES, JmsLoad::backlog),
                            new Rule<>(
                                    "JMS_AGE",
                                    Setting.JMS_AGE_SECONDS,
                                    load -> load.backlogAgeMs() / 1_000),
                            new Rule<>(
                                    "JMS_DEAD_LETTERS",
                                    Setting.JMS_DEAD_LETTERS,
                                    JmsLoad::deadLetters)),
                    JmsLoad::subject,
                    new Cause("JMS_MORE", ""));
    private Map<Cause, Long> previous = Map.of();

    /**
     * Returns the alarm conditions that hold, each with its measured value. While the figures are
     * unknown it returns the last result, so that a failover does not end an alarm.
     */
    public Map<Cause, Long> find(KeyValues settings, JmsSample sample) {
        if (sample.state() != JmsSample.State.UNKNOWN) {
            Map<Cause, Long> found =
                    new HashMap<>(rules.find(settings, sample.destinations().values()));
            missingBridges(settings, sample)
                    .forEach(name -> found.put(new Cause("BRIDGE_MISSING", name), 0L));
            previous = Map.copyOf(found);
        }
        return previous;
    }

    /** Finds the bridges of which a restore or the other site has brought only the state. */
    private static Set<String> missingBridges(KeyValues settings, JmsSample sample) {
        Set<String> names =
                sample.destinations().values().stream()
                        .filter(load ->
                                load.figures().consumers() == 0 && load.figures().depth() > 0)
                        .flatMap(load -> BridgeOutline.ownerOf(load.name()).stream())
                        .collect(Collectors.toCollection(HashSet::new));
        if (!names.isEmpty()) {
            BridgeOutline.allIn(settings).forEach(bridge -> names.remove(bridge.name()));
        }
        return names;
    }
}
