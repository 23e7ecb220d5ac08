package io.waystation.console;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.RocketClient;

import java.util.List;

/**
 * Sends to a local-first topic from several zones, and checks the percentage of zone-local traffic
 * that the Zones view shows. Producers of a local-first topic prefer the broker groups in their own
 * zone.
 */
record ZoneClients(Browser browser, ConsoleCluster cluster, String topic) {

    private static final String GROUP = "console-test";

    /**
     * Checks that the view shows 100 % local traffic for the master's zone and 0 % for the other
     * zone.
     */
    void seeTrafficStayIn(String zone) {
        String other = zone.equals("west") ? "east" : "west";
        for (String from : List.of(zone, other)) {
            try (RocketClient client =
                            ClientVersion.V5_5_0.connect(cluster.nodes().nameServers(), from);
                    Producer producer = client.producer(GROUP)) {
                producer.send(Outgoing.of(topic, "x"));
            }
        }
        browser.go("/zones");
        browser.seeText("#topics", zone + " 100 %");
        browser.seeText("#topics", other + " 0 %");
    }

    /**
     * Checks that traffic from a client that declares no zone is attributed to the given zone. That
     * zone must have no master.
     */
    void seeUndeclaredClientIn(String zone) {
        try (RocketClient client = ClientVersion.V5_5_0.connect(cluster.nodes().nameServers());
                Producer producer = client.producer(GROUP)) {
            browser.until(
                    "a message that the master counts as one from " + zone,
                    () -> {
                        producer.send(Outgoing.of(topic, "x"));
                        browser.go("/zones");
                        browser.seeText("#topics", " %");
                        return browser.sees("#topics", zone + " 0 %");
                    });
        }
    }
}
