package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Flag;
import io.waystation.spi.settings.ValueType.Host;
import io.waystation.spi.settings.ValueType.Name;
import io.waystation.spi.settings.ValueType.Networks;
import io.waystation.spi.settings.ValueType.Whole;
import io.waystation.spi.settings.ValueType.Words;

import java.util.List;

/** The settings for a node's identity and addresses. */
final class NodeSettings {

    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "node.id",
                            new Name(),
                            "node-1",
                            "Name of this node. It must be unique in the cluster."),
                    Setting.node(
                            "node.generation",
                            new Whole(0, 1_000_000),
                            "0",
                            "Number of machines that had this node's name before. Replacing a node"
                                + " sets it, and the cluster then refuses the earlier machines."),
                    Setting.node(
                            "node.zone",
                            new Name(),
                            "default",
                            "Zone (data centre or room) of this node."),
                    Setting.node(
                            "zone.networks",
                            new Networks(),
                            "",
                            "Client networks of each zone, for local-first topics, for example"
                                + " room-1@10.1.0.0/16. Use the same value on every node. A zone"
                                + " that a client declares takes precedence."),
                    Setting.node(
                            "node.roles",
                            new Words(List.of("nameserver", "broker", "console")),
                            "nameserver,broker,console",
                            "Roles that this node runs. A role that is not installed is skipped."),
                    Setting.node(
                            "bind.address",
                            new Host(false),
                            "127.0.0.1",
                            "Address on which all ports listen. 0.0.0.0 listens on all addresses"
                                    + " and requires advertised.address."),
                    Setting.node(
                            "advertised.address",
                            new Host(true),
                            "",
                            "Host name or address by which clients and other nodes reach this node."
                                    + " If empty, bind.address is used."),
                    Setting.node(
                            "access.anonymous",
                            new Flag(),
                            "false",
                            "Whether this node admits clients without keys although it listens"
                                + " beyond loopback. Otherwise it refuses them. The setting applies"
                                + " until access control is turned on or off for the cluster."));

    private NodeSettings() {}
}
