package io.waystation.management.messaging.retention;

import io.waystation.client.GroupTopics;
import io.waystation.client.WaystationException;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Omissions;
import io.waystation.spi.replication.GroupOptions;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Sends the retention commands for topics to the broker groups. Thread-safe. */
public record GroupRequests(Cluster cluster, GroupReader groups) {

    /** Returns the address of every group's master, by group, or fails if one has none. */
    Map<String, String> masters() {
        return addresses(cluster.brokerGroups().requireAll());
    }

    /** Returns the addresses of the masters that respond, for a command that omits the others. */
    Map<String, String> respondingMasters() {
        return addresses(cluster.awaitMasters());
    }

    private static Map<String, String> addresses(Map<String, GroupTopics> groups) {
        Map<String, String> masters = new TreeMap<>();
        groups.forEach((name, group) -> masters.put(name, group.master()));
        return masters;
    }

    /**
     * Sends a command to one master after the other.
     *
     * @param fields returns the request's fields for a group
     */
    RetentionEffect send(
            Map<String, String> masters,
            String action,
            Function<String, Map<String, String>> fields) {
        Map<String, Map<String, String>> responses = new TreeMap<>();
        masters.forEach((group, address) -> {
            String progress =
                    responses.isEmpty() || action.startsWith("preview")
                            ? ""
                            : ". It is done in "
                                    + String.join(", ", responses.keySet())
                                    + "; repeat it to finish";
            responses.put(group, send(group, address, action, fields.apply(group), progress));
        });
        return RetentionEffect.of(responses);
    }

    /**
     * Sends a command to one master, and returns the fields of its response.
     *
     * @param progress ends the error message if the command fails
     */
    Map<String, String> send(
            String group,
            String address,
            String action,
            Map<String, String> fields,
            String progress) {
        try {
            return cluster.admin().controlRetention(address, action, fields);
        } catch (WaystationException e) {
            throw Reason.FAILED
                    .because(
                            "TOPIC_POLICY_FAILED",
                            "The change of '{0}' failed in broker group {1}: {2}{3}",
                            fields.get("topic"),
                            group,
                            ClientErrors.text(e),
                            progress)
                    .causedBy(e);
        }
    }

    /** Checks that a request has the log positions of its preview, for each group that responds. */
    void requirePositions(Map<String, Long> positions, Set<String> responding) {
        if (!positions.keySet().containsAll(responding)
                || !cluster.brokerGroups().routes().keySet().containsAll(positions.keySet())
                || positions.values().stream().anyMatch(each -> each == null || each < 0)) {
            throw Reason.INVALID
                    .because(
                            "PURGE_POSITIONS",
                            "The positions must be those of a preview, one for each broker group")
                    .at("positions");
        }
    }

    /** Returns the longest age limit of the broker groups, or 0 if one has none. */
    long longestAgeMs() {
        LongSummaryStatistics hours =
                masters().values().stream()
                        .map(address -> cluster.admin().controlRetention(address, "status", 0))
                        .mapToLong(status ->
                                Long.parseLong(
                                        status.getOrDefault(GroupOptions.RETENTION_HOURS, "0")))
                        .summaryStatistics();
        return hours.getMin() == 0 ? 0 : TimeUnit.HOURS.toMillis(hours.getMax());
    }

    /**
     * Returns each group's policies by pattern. A group that does not respond has none, but at
     * least one must.
     */
    Map<String, Map<String, DataSetting>> policies() {
        Map<String, Map<String, DataSetting>> byGroup = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        for (BrokerGroup group : groups.read().groups()) {
            Map<String, DataSetting> policies = new TreeMap<>();
            byGroup.put(group.name(), policies);
            try {
                query(group, "policies", Map.of())
                        .forEach((pattern, text) -> policies.put(pattern, DataSetting.parse(text)));
            } catch (WaystationException | ManagementException e) {
                problems.add(String.valueOf(e.getMessage()));
                Omissions.add(group.name());
            }
        }
        if (problems.size() == byGroup.size()) {
            throw Reason.FAILED.because(
                    "TOPIC_POLICIES_UNKNOWN",
                    "No broker group has reported its policies: {0}",
                    String.join("; ", problems));
        }
        return byGroup;
    }

    /** Sends a query to a group's master at its own address, which also works on a mirror site. */
    public Map<String, String> query(BrokerGroup group, String action, Map<String, String> fields) {
        return cluster.admin().controlRetention(masterOf(group), action, fields);
    }

    private static String masterOf(BrokerGroup group) {
        return group.replicas().stream()
                .filter(replica -> replica.node().equals(group.master()))
                .map(replica -> replica.address())
                .filter(address -> !address.isEmpty())
                .findAny()
                .orElseThrow(() -> Rejection.NO_MASTER.exception(group.name()));
    }
}
