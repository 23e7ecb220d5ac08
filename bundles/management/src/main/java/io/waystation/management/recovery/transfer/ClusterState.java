package io.waystation.management.recovery.transfer;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.tls.TlsAdmin;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The part of a backup's settings that describes the cluster: its topology and certificates. It is
 * stored as JSON in {@link BackupSettings#cluster}. Readers ignore unknown fields, so {@code
 * version} changes only if an earlier release must refuse the document. Immutable; contains private
 * keys.
 *
 * @param clusterId the id of the cluster; empty in the oldest backups
 * @param groups the broker groups; empty if the node was standalone or knew no topology
 * @param jmsHome the group that stores JMS data; empty if none was recorded
 * @param tls the result of {@link TlsAdmin#exportState}
 * @param site the settings of the disaster-recovery link; empty if the site was not paired
 */
public record ClusterState(
        int version,
        String clusterId,
        List<Member> nodes,
        List<Group> groups,
        List<String> deletedGroups,
        String jmsHome,
        List<String> voters,
        String tls,
        Map<String, String> site) {
    static final int VERSION = 1;

    /** The state in a backup that an earlier release wrote. */
    public static final ClusterState NONE =
            new ClusterState(
                    VERSION, "", List.of(), List.of(), List.of(), "", List.of(), "", Map.of());

    /**
     * A node of the cluster. The maps are empty if it did not respond during the backup.
     *
     * @param groupDefaults the values that the node's settings give to group options, by option
     * @param files the Base64 content of {@link NodeFiles}, by path in the data directory
     */
    public record Member(
            String name,
            String zone,
            List<String> roles,
            String host,
            Map<String, String> groupDefaults,
            Map<String, String> files) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** A broker group, with its preferred master first in {@code members}. */
    public record Group(String name, List<String> members, int portOffset) {}

    /**
     * Returns the cluster's state in a backup, or {@link #NONE} if it has none.
     *
     * @throws WaystationException ({@code ERROR}) if it is invalid or from a newer release
     */
    public static ClusterState in(BackupSettings settings) {
        if (settings.cluster().isEmpty()) {
            return NONE;
        }
        try {
            JsonNode tree = LENIENT.readTree(settings.cluster());
            FormatVersion.check("The backup", tree.path("version").asInt(), VERSION);
            return LENIENT.treeToValue(tree, ClusterState.class);
        } catch (JsonProcessingException e) {
            // Omit the parser's message, which may quote a key.
            throw new WaystationException(Category.ERROR, "The topology in the backup is invalid");
        }
    }

    String encode() {
        return LENIENT.valueToTree(this).toString();
    }

    public Optional<Group> group(String name) {
        return groups.stream().filter(group -> group.name().equals(name)).findFirst();
    }

    public Optional<Member> node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    @Override
    public String toString() {
        return "ClusterState" + nodes + groups;
    }
}
