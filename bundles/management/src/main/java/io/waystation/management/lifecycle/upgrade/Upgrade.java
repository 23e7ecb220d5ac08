package io.waystation.management.lifecycle.upgrade;

import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.internal.cluster.UpgradeStatus;
import io.waystation.spi.text.Text;

import java.util.List;

/**
 * The state of a rolling upgrade, as the console and the HTTP API present it.
 *
 * @param clusterId empty while this node has not joined its cluster
 * @param featureLevel the level that is active on this node
 * @param supportedLevel the highest level of this node's release
 * @param blockers the reasons why the upgrade cannot be finalized now; empty if it can
 * @param choices the settings for which the finalization needs a value
 */
public record Upgrade(
        String clusterId,
        int featureLevel,
        int supportedLevel,
        List<Member> nodes,
        List<Text> blockers,
        List<Choice> choices) {

    /** A setting for which the finalization needs a value, as in {@link UpgradeChoice}. */
    public record Choice(String key, List<String> values, Text question) {}

    /** The feature levels of one node. Both are 0 if it is unreachable. */
    public record Member(
            String node,
            boolean reachable,
            int featureLevel,
            int supportedLevel,
            String clusterId) {}

    static Upgrade of(UpgradeStatus status, List<UpgradeChoice> choices) {
        return new Upgrade(
                status.clusterId(),
                status.featureLevel(),
                status.supportedLevel(),
                status.nodes().stream().map(Upgrade::member).toList(),
                status.blockers(),
                choices.stream()
                        .map(choice -> new Choice(choice.key(), choice.values(), choice.question()))
                        .toList());
    }

    private static Member member(UpgradeStatus.NodeLevels node) {
        return new Member(
                node.node(),
                node.reachable(),
                node.featureLevel(),
                node.supportedLevel(),
                node.clusterId());
    }

    /**
     * Returns whether the active feature level of any reachable node is below the highest level
     * that this release supports.
     */
    public boolean needsFinalization() {
        return nodes.stream()
                .anyMatch(node -> node.reachable() && node.featureLevel() < supportedLevel);
    }
}
