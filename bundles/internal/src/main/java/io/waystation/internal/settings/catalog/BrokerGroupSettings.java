package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Choice;
import io.waystation.spi.settings.ValueType.Groups;
import io.waystation.spi.settings.ValueType.Name;
import io.waystation.spi.settings.ValueType.Port;

import java.util.List;

/** The settings for the broker groups that a node hosts. */
final class BrokerGroupSettings {

    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "broker.group",
                            new Name(),
                            "broker-a",
                            "Name of the broker group that this node hosts (RocketMQ's"
                                    + " brokerName)."),
                    Setting.node(
                            "broker.groups",
                            new Groups(),
                            "",
                            "Broker groups of the cluster, each with the nodes that host a replica,"
                                    + " preferred master first: g1@n1+n2+n3. Use the same value on"
                                    + " every node. If empty, this node hosts the only replica of"
                                    + " broker.group."),
                    Setting.node(
                            "broker.vipChannel",
                            new Choice(List.of("auto", "true", "false")),
                            "auto",
                            "Whether each broker group also listens two ports below its own, where"
                                + " RocketMQ's dashboard and clients up to 4.4 connect by default."
                                + " A port that is in use is skipped. With auto, it is enabled"
                                + " unless an upgrade has kept it off."),
                    Setting.node(
                            "broker.port",
                            new Port(),
                            10911,
                            "Port of the broker, to which producers and consumers connect. With"
                                    + " broker.groups, it is the port of the first group, and each"
                                    + " further group uses the next port, plus 100 if that is"
                                    + " transport.port: 10911, 10912, 11013, 10914. Groups"
                                    + " created at run time use steps of 10: 10921, 10931."));

    private BrokerGroupSettings() {}
}
