package io.waystation.management.recovery.restore;

import io.waystation.internal.store.BackupSettings;
import io.waystation.management.cluster.settings.GroupDefaults;
import io.waystation.spi.text.Text;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the planning of a restore needs to know about one node.
 *
 * @param publicKey the key with which the node's order is encrypted
 * @param strategies the replication strategies that a replica on the node can use
 * @param listedGroups the groups that the node's settings name
 * @param groupDefaults see {@link GroupDefaults}
 * @param seesDirectory whether the node can read the directory that holds the backup
 * @param obstacles why the node cannot take part
 */
record NodeCondition(
        String publicKey,
        long freeBytes,
        List<String> strategies,
        List<String> listedGroups,
        Map<String, String> groupDefaults,
        boolean seesDirectory,
        List<Text> obstacles) {
    /**
     * Examines this node.
     *
     * @param directory the directory that holds the backup; empty for a bucket
     */
    static NodeCondition of(RestoreParts node, String publicKey, String directory) {
        Map<String, String> settings = node.settings().read();
        List<String> strategies = new ArrayList<>(node.strategies().names());
        if (!"sync".equals(settings.get("store.flush"))) {
            strategies.remove("raft");
        }
        List<String> groups =
                Stream.of(settings.getOrDefault("broker.groups", "").split(","))
                        .filter(entry -> !entry.isBlank())
                        .map(entry -> entry.strip().split("@", 2)[0])
                        .toList();
        List<Text> obstacles = new ArrayList<>();
        if (node.isStandalone()) {
            groups = List.of(settings.getOrDefault("broker.group", ""));
        } else if (groups.isEmpty() && node.topology().self().isBroker()) {
            obstacles.add(
                    Text.of(
                            "RESTORE_GROUP_UNMANAGED",
                            "Node {0} has no broker.groups, so the controller does not manage its"
                                    + " group",
                            node.self()));
        } else if (!node.transport().features().isIdConfirmed()) {
            obstacles.add(
                    Text.of(
                            "RESTORE_CLUSTER_ID_UNCONFIRMED",
                            "Node {0} has not confirmed its cluster id yet; retry in a minute",
                            node.self()));
        }
        if (Files.exists(node.data().resolve(BackupSettings.PENDING))) {
            obstacles.add(
                    Text.of(
                            "RESTORE_NODE_BUSY",
                            "Node {0} is still completing the previous restore; retry in a minute",
                            node.self()));
        }
        return new NodeCondition(
                publicKey,
                node.data().toFile().getUsableSpace(),
                strategies,
                groups,
                GroupDefaults.of(settings),
                directory.isEmpty() || Files.isReadable(Path.of(directory)),
                obstacles);
    }
}
