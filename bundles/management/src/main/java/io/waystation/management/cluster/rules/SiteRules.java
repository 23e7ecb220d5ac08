package io.waystation.management.cluster.rules;

import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.spi.NodeId;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The data settings of one site's nodes. Immutable.
 *
 * @param pairing identifies the pairing to which the reports belong; empty without one
 * @param complete whether every node has reported
 */
public record SiteRules(String pairing, List<RulesReport> nodes, boolean complete) {
    static final SiteRules UNKNOWN = new SiteRules("", List.of(), false);

    static String pairingOf(SiteConfiguration site) {
        return site.isPaired() ? site.primary() + "/" + site.pairingId() : "";
    }

    Stream<RulesReport> hosting(String group) {
        return nodes.stream().filter(node -> node.groups().containsKey(group));
    }

    Stream<RulesReport> reportsOf(List<NodeId> members) {
        List<String> names = members.stream().map(NodeId::value).toList();
        return nodes.stream().filter(node -> names.contains(node.node()));
    }

    /** Returns a setting's value in each log that holds the data settings. */
    Stream<DataSetting> stored(String key) {
        return logs().map(values -> DataKeys.reported(values, key));
    }

    /** Returns the most recent version of each topic policy in any log, by key. */
    Map<String, DataSetting> policies() {
        Map<String, DataSetting> latest = new TreeMap<>();
        logs().flatMap(values -> values.entrySet().stream())
                .filter(each -> each.getKey().startsWith(TopicPolicy.KEY_PREFIX))
                .forEach(each ->
                        latest.merge(
                                each.getKey(),
                                each.getValue(),
                                BinaryOperator.maxBy(DataKeys.precedence(each.getKey()))));
        return latest;
    }

    /** Returns the values of each log that holds the data settings. */
    Stream<Map<String, DataSetting>> logs() {
        return nodes.stream()
                .flatMap(node ->
                        node.stored().stream()
                                .map(group -> node.groups().getOrDefault(group, Map.of())));
    }

    /** Returns the most recent value of each setting in any log; empty if no log holds them. */
    Map<String, String> latestValues() {
        Map<String, String> values = new HashMap<>();
        for (String key : DataKeys.DEFAULTS.keySet()) {
            stored(key)
                    .max(DataKeys.precedence(key))
                    .ifPresent(setting -> values.put(key, setting.value()));
        }
        return values;
    }

    /** Returns the highest version of any change that a node or a log holds. */
    long lastVersion() {
        return nodes.stream()
                .flatMap(node ->
                        Stream.concat(Stream.of(node.changes()), node.groups().values().stream()))
                .flatMap(values -> values.values().stream())
                .mapToLong(DataSetting::version)
                .max()
                .orElse(0);
    }
}
