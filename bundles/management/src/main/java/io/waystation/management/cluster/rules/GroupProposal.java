package io.waystation.management.cluster.rules;

import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.TopicPolicy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Derives what the nodes propose for one group. Immutable.
 *
 * @param hosts the nodes of both sites that have a replica of the group; at least one
 * @param site this site, whose other groups are the model for a new one
 */
record GroupProposal(List<RulesReport> hosts, SiteRules site) {
    private static final Map<String, DataSetting> POLICIES_OF_NEW_INSTALLATION =
            Map.of(
                    TopicPolicy.KEY_PREFIX + "%DLQ%*",
                    new DataSetting("age=14d", 0, "default", true));

    Map<String, DataSetting> changes() {
        Map<String, DataSetting> latest = new TreeMap<>();
        for (RulesReport host : hosts) {
            host.changes()
                    .forEach((key, change) ->
                            latest.merge(
                                    key, change, BinaryOperator.maxBy(DataKeys.precedence(key))));
        }
        // No preview has covered a group that gets a policy this way.
        site.policies().forEach((key, policy) -> latest.put(key, policy.withRequested(false)));
        return latest;
    }

    Map<String, DataSetting> seed(boolean isNew) {
        Map<String, DataSetting> values = new TreeMap<>();
        DataKeys.DEFAULTS
                .keySet()
                .forEach(key -> values.put(key, isNew ? ofNewGroup(key) : ofUpgradedGroup(key)));
        return values;
    }

    /**
     * Returns the topic policies of a new group, by key.
     *
     * @param isUpgraded whether the installation is older than topic policies
     */
    Map<String, DataSetting> firstPolicies(boolean isUpgraded) {
        Map<String, DataSetting> policies = site.policies();
        policies.replaceAll((_, policy) -> policy.withRequested(true));
        return isUpgraded || site.logs().findAny().isPresent()
                ? policies
                : POLICIES_OF_NEW_INSTALLATION;
    }

    /** Any of the hosts may have been the master, so a default counts like any other value. */
    private DataSetting ofUpgradedGroup(String key) {
        return files(key).max(DataKeys.precedence(key)).orElseThrow();
    }

    /** Prefers the cluster's last change, then the hosts' files, then the other groups. */
    private DataSetting ofNewGroup(String key) {
        Optional<DataSetting> ofOthers = site.stored(key).max(DataKeys.precedence(key));
        return ofOthers.filter(setting -> setting.version() > 0)
                .or(() ->
                        files(key)
                                .filter(setting -> !DataKeys.isDefault(key, setting.value()))
                                .max(DataKeys.precedence(key)))
                .or(() -> ofOthers)
                .orElse(DataKeys.unset(key));
    }

    private Stream<DataSetting> files(String key) {
        return hosts.stream().map(host -> host.fileValue(key));
    }
}
