package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Host;
import io.waystation.spi.settings.ValueType.Port;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/**
 * The settings for clients outside the nodes' network (docs/design/cluster.md#external-addresses).
 */
final class ExternalSettings {
    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "external.address",
                            new Host(true),
                            "",
                            "Host name or address by which clients outside a container network or"
                                    + " NAT reach this node. Nodes never connect to it. If empty,"
                                    + " external.port stays closed."),
                    Setting.node(
                            "external.port",
                            new Port(),
                            19_876,
                            "Port of the name server for external clients, whose routes have each"
                                    + " node's external.address."),
                    Setting.node(
                            "external.brokerPort",
                            new Whole(0, 65_535),
                            0,
                            "Port at which external clients reach broker.port. Each broker group"
                                    + " keeps its distance from it. If 0, the ports are the same as"
                                    + " inside."));

    private ExternalSettings() {}
}
