package io.waystation.drill.cluster;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What an application's tests ask of a {@link ServedCluster}.
 *
 * @param settings additional settings for every node
 * @param plugins names of optional plugins, such as {@code migration-jms}, or paths of jars
 * @param users the secret keys of client users, by access key. Any user turns access control on
 * @param definitions a definitions file, or null
 */
public record ServedPlan(
        int nodes,
        Map<String, String> settings,
        List<String> plugins,
        Map<String, String> users,
        @Nullable Path definitions) {

    ClusterPlan cluster() {
        // Other files may have nearly filled a developer's disk, which must delete no message.
        Map<String, String> all = new HashMap<>(Map.of("broker.retention.diskPercent", "100"));
        all.putAll(settings);
        return new ClusterPlan(nodes, 1, nodes == 1 ? ClusterPlan.SINGLE : "sync", all);
    }
}
