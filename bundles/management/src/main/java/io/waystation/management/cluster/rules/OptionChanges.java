package io.waystation.management.cluster.rules;

import io.waystation.controller.Configuration;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.spi.GroupName;
import io.waystation.spi.replication.GroupOptions;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the changes of retention options that operators have made at this site. Stateless. */
final class OptionChanges {
    private OptionChanges() {}

    /** Returns the last change of each option, unless a restore or the other site made it. */
    static Map<String, DataSetting> of(Configuration document, GroupName group) {
        Map<String, DataSetting> changes = new TreeMap<>();
        for (String option : List.of(GroupOptions.RETENTION_HOURS, GroupOptions.RETENTION_BYTES)) {
            String key = Configuration.key(group, option);
            document.history().reversed().stream()
                    .filter(revision -> revision.changes().containsKey(key))
                    .findFirst()
                    .filter(ClusterConfiguration::isByOperator)
                    .ifPresent(revision ->
                            changes.put(
                                    option,
                                    new DataSetting(
                                            document.values().getOrDefault(key, ""),
                                            revision.timeMs(),
                                            revision.author(),
                                            true)));
        }
        return changes;
    }
}
