package io.waystation.broker.node;

import io.waystation.broker.group.GroupSetup;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.DelayLevels;
import io.waystation.broker.replica.PlacementFolder;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/** Which groups a node has a replica of, as its configuration says. */
final class HostedGroups {
    private static final int PORT_MAX = 65_535;

    private final BrokerSettings settings;

    HostedGroups(BrokerSettings settings) {
        this.settings = settings;
    }

    NodeId self() {
        return new NodeId(settings.node_id());
    }

    /** Of the data of all groups. */
    Path folder() {
        return Path.of(settings.data_folder()).resolve("groups");
    }

    /**
     * In the order of the configuration.
     *
     * @param changed what holds instead of the configuration's members
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) when it makes no sense
     */
    List<BrokerOptions> all(PlacementFolder changed) {
        String[] groups = settings.broker_groups();
        if (groups.length == 0) {
            GroupName group = new GroupName(settings.broker_group());
            return List.of(options(group, settings.broker_port(), replicas(List.of())));
        }
        List<BrokerOptions> hosted = new ArrayList<>();
        for (int i = 0; i < groups.length; i++) {
            int at = groups[i].indexOf('@');
            Check.input(at > 0, "broker.groups: '%s' does not name nodes", groups[i]);
            GroupName group = new GroupName(groups[i].substring(0, at));
            List<NodeId> configured =
                    Arrays.stream(groups[i].substring(at + 1).split("\\+", -1))
                            .map(NodeId::new)
                            .toList();
            List<NodeId> members = changed.members(group).orElse(configured);
            if (members.contains(self())) {
                hosted.add(options(group, port(i), replicas(members)));
            }
        }
        return hosted;
    }

    /** Of a group that gets a replica on this node; null where the configuration lacks it. */
    @Nullable BrokerOptions options(GroupName group, List<NodeId> members) {
        String[] groups = settings.broker_groups();
        for (int i = 0; i < groups.length; i++) {
            if (groups[i].startsWith(group + "@")) {
                return options(group, port(i), replicas(members));
            }
        }
        return null;
    }

    private int port(int group) {
        int first = settings.broker_port();
        Check.input(
                first == 0 || first + group <= PORT_MAX,
                "broker.port %s leaves no port for group %s",
                first,
                group + 1);
        return first == 0 ? 0 : first + group;
    }

    private BrokerOptions.Replicas replicas(List<NodeId> members) {
        return new BrokerOptions.Replicas(
                members,
                slaveId(),
                new GroupOptions(
                        settings.broker_minInSync(),
                        BelowMinimum.valueOf(
                                settings.broker_belowMinimum().toUpperCase(Locale.ROOT)),
                        settings.broker_inSyncLagMs()),
                settings.broker_quarantine_bytesMax(),
                settings.store_flush().equals("sync"));
    }

    /** Members change, and nodes join: what stays, and differs from the others', is the name. */
    private long slaveId() {
        CRC32C hash = new CRC32C();
        hash.update(settings.node_id().getBytes(StandardCharsets.UTF_8));
        return 1 + hash.getValue();
    }

    private BrokerOptions options(GroupName group, int port, BrokerOptions.Replicas replicas) {
        String bind = settings.bind_address();
        String advertised = settings.advertised_address();
        return new BrokerOptions(
                new NodeId(settings.node_id()),
                settings.node_zone(),
                settings.cluster_name(),
                group,
                new InetSocketAddress(bind, port),
                advertised.isEmpty() ? bind : advertised,
                folder().resolve(group.value()),
                settings.broker_strategy(),
                replicas,
                new GroupSetup.Topics(
                        settings.broker_autoCreateTopic(), settings.broker_defaultQueues()),
                new GroupSetup.Retention(
                        TimeUnit.HOURS.toMillis(settings.broker_retention_hours()),
                        settings.broker_retention_bytes(),
                        settings.broker_retention_diskPercent()),
                pending(),
                settings.broker_groups().length == 0 ? List.of(group) : configuredGroups());
    }

    private List<GroupName> configuredGroups() {
        return Arrays.stream(settings.broker_groups())
                .map(entry -> new GroupName(entry.split("@", 2)[0]))
                .toList();
    }

    private GroupSetup.Pending pending() {
        return new GroupSetup.Pending(
                DelayLevels.parse(settings.broker_delay_levels()),
                TimeUnit.DAYS.toMillis(settings.broker_timer_daysMax()),
                settings.broker_retention_pendingBytes(),
                new GroupSetup.Transactions(
                        settings.broker_transaction_timeoutMs(),
                        settings.broker_transaction_checkIntervalMs(),
                        settings.broker_transaction_checksMax(),
                        TimeUnit.HOURS.toMillis(settings.broker_transaction_hoursMax())));
    }
}
