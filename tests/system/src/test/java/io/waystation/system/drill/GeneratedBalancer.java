package io.waystation.system.drill;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.HaProxy;

import java.io.IOException;
import java.nio.file.Path;

/** HAProxy in front of a local cluster, with the file that its command line generates. */
record GeneratedBalancer(LocalCluster cluster) {
    /** The nodes listen on 127.0.0.1, so their port numbers are free here. */
    private static final String HOST = "127.0.0.2";

    /** Returns the balancer's address for a listener. */
    String address(String listener) throws IOException {
        for (JsonNode each :
                TestCluster.JSON
                        .readTree(command("cluster", "load-balancer", "--json"))
                        .path("listeners")) {
            if (each.path("name").asText().equals(listener)) {
                return HOST + ":" + each.path("port");
            }
        }
        throw new AssertionError("No listener " + listener);
    }

    HaProxy start(boolean proxyProtocol) throws IOException {
        return HaProxy.generated(directory("haproxy"), file(proxyProtocol));
    }

    Path directory(String name) {
        return cluster.home("n1").resolveSibling(name);
    }

    String file(boolean proxyProtocol) {
        return command(
                "cluster",
                "load-balancer",
                "--haproxy",
                "--bind=" + HOST,
                "--proxy-protocol=" + proxyProtocol);
    }

    void publish(String group) throws IOException {
        command(
                "config",
                "set",
                "group." + group + ".publishedAddress=" + address("group-" + group));
    }

    /** Waits until every name server gives applications the balancer's address. */
    void awaitPublished(String group) throws IOException {
        String address = address("group-" + group);
        for (String nameServer : cluster.nameServers().split(";", -1)) {
            try (Waystation client = Waystation.connect(ClientOptions.of(nameServer))) {
                SwitchedCluster.await()
                        .until(() -> client.admin().cluster().masters().contains(address));
            }
        }
    }

    private String command(String... arguments) {
        return CommandLine.runOnNode(cluster.home("n1"), arguments).requireSuccess();
    }
}
