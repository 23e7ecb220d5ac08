package io.waystation.broker.node;

import io.waystation.broker.group.GroupSetup;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.DelayLevels;
import io.waystation.broker.replica.PlacementFolder;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/** Which groups a node has a replica of, and the options of each. */
final class HostedGroups {

    private final BrokerSettings settings;
    private final GroupLayout layout;

    HostedGroups(BrokerSettings settings, GroupLayout layout) {
        this.settings = settings;
        this.layout = layout;
    }

    GroupLayout layout() {
        return layout;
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
        List<BrokerOptions> hosted = new ArrayList<>();
        for (GroupName group : layout.groups()) {
            Optional<List<NodeId>> configured = layout.configuredMembers(group);
            if (configured.filter(List::isEmpty).isPresent()) {
                hosted.add(options(group, List.of()));
            } else {
                changed.members(group)
                        .or(() -> configured)
                        .filter(members -> members.contains(self()))
                        .ifPresent(members -> hosted.add(options(group, members)));
            }
        }
        return hosted;
    }

    /** Returns the options of this node's replica of a group that exists. */
    BrokerOptions options(GroupName group, List<NodeId> members) {
        return options(group, layout.port(group), replicas(members));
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
                layout.initialStrategy(group),
                replicas,
                new GroupSetup.Topics(
                        settings.broker_autoCreateTopic(),
                        settings.broker_defaultQueues(),
                        settings.broker_autoCreateGroup(),
                        settings.broker_message_bytesMax()),
                new GroupSetup.Retention(
                        TimeUnit.HOURS.toMillis(settings.broker_retention_hours()),
                        settings.broker_retention_bytes(),
                        settings.broker_retention_diskPercent()),
                pending(),
                layout.viewOf(group));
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
