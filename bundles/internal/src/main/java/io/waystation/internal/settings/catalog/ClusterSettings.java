package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Endpoints;
import io.waystation.spi.settings.ValueType.Name;
import io.waystation.spi.settings.ValueType.Names;
import io.waystation.spi.settings.ValueType.Nodes;
import io.waystation.spi.settings.ValueType.Port;
import io.waystation.spi.settings.ValueType.Secret;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/** The settings for cluster membership, name servers and the controller. */
final class ClusterSettings {

    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "cluster.name",
                            new Name(),
                            "DefaultCluster",
                            "Name of the cluster, as shown by RocketMQ tools."),
                    Setting.node(
                            "nameserver.port",
                            new Port(),
                            9876,
                            "Port of the name server. Clients are configured with this port."),
                    Setting.node(
                            "nameserver.list",
                            new Endpoints(),
                            "",
                            "Name servers of the cluster. If empty, this node's name server is"
                                    + " used."),
                    Setting.node(
                            "hazelcast.port",
                            new Port(),
                            5701,
                            "Port on which name servers exchange routes."),
                    Setting.node(
                            "hazelcast.list",
                            new Endpoints(),
                            "",
                            "Addresses at which the name servers exchange routes. If empty, the"
                                    + " hosts of nameserver.list are used, with this node's"
                                    + " hazelcast.port."),
                    Setting.node(
                            "cluster.secret",
                            new Secret(),
                            "",
                            "Shared secret with which the nodes authenticate each other. Use the"
                                + " same value on every node. Required unless all nodes communicate"
                                + " over loopback."),
                    Setting.node(
                            "cluster.nodes",
                            new Nodes(),
                            "",
                            "Nodes of the cluster, including this one, each with the address of its"
                                + " transport.port. List all initial nodes of a new cluster, or one"
                                + " existing node to join; the others are discovered. If empty, the"
                                + " node is standalone."),
                    Setting.node(
                            "controller.voters",
                            new Names(),
                            "",
                            "Initial voters of the controller, which elects masters: one, three or"
                                + " five of cluster.nodes. Change them later with 'waystation"
                                + " voter'. If empty, the first five, three or one of cluster.nodes"
                                + " are used."),
                    Setting.node(
                            "controller.recoveryWaitMs",
                            new Whole(0, 3_600_000),
                            30_000,
                            "How long an election among restarted replicas or voters waits for"
                                + " those that are still missing, in case a disk has returned with"
                                + " older data. After that, the longest log that has reported wins."
                                + " An ordinary failover does not wait. 0 disables the wait."),
                    Setting.node(
                            "transport.port",
                            new Port(),
                            10913,
                            "Port for traffic between the nodes of a cluster."),
                    Setting.node(
                            "controller.port",
                            new Port(),
                            9877,
                            "Unused: the controller communicates over transport.port. Accepted for"
                                    + " scripts that assign a port to each role."));

    private ClusterSettings() {}
}
