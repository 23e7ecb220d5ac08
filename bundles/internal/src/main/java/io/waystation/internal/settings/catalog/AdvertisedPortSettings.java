package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/**
 * The settings for the ports that a node advertises when NAT or a container maps its listening
 * ports to different ones.
 */
final class AdvertisedPortSettings {
    static final List<Setting> ALL =
            List.of(
                    advertised(
                            "nameserver",
                            "Port at which clients reach the name server behind a port mapping."),
                    advertised(
                            "broker",
                            "Port at which clients reach broker.port behind a port mapping. Each"
                                    + " broker group keeps its distance from it."),
                    advertised(
                            "hazelcast",
                            "Port at which other name servers reach hazelcast.port behind a port"
                                    + " mapping."),
                    advertised(
                            "transport",
                            "Port at which other nodes reach transport.port behind a port mapping."
                                    + " Setup and join write it into cluster.nodes."));

    private AdvertisedPortSettings() {}

    private static Setting advertised(String service, String description) {
        return Setting.node(
                service + ".advertisedPort",
                new Whole(0, 65_535),
                0,
                description + " If 0, " + service + ".port is advertised.");
    }
}
