package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Three nodes with the Compose file's variables, and with settings files of their own. */
@Tag("full")
@Tag("cluster")
final class PodClusterTest {
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    @Test
    void podsMayStartLateAndReturnWithEachOthersAddresses() throws Exception {
        try (Pods pods = new Pods(NAMES)) {
            for (String name : NAMES) {
                Path etc = Files.createDirectories(pods.home(name).resolve("etc"));
                Files.writeString(
                        etc.resolve("waystation.properties"),
                        "advertised.address = " + name + "\n");
            }
            start(pods, "n1");
            pods.await(() -> pods.output("n1").contains("Waiting for the other nodes"));
            start(pods, "n2");
            start(pods, "n3");
            pods.await(() -> pods.areHealthy(NAMES));
            pods.exec("n3", "waystation send orders first");

            for (String name : NAMES) {
                pods.kill(name);
            }
            pods.network().exchangeAddresses();
            for (String name : NAMES) {
                start(pods, name);
            }
            pods.await(
                    () ->
                            NAMES.stream()
                                    .allMatch(
                                            name ->
                                                    pods.output(name)
                                                            .contains(
                                                                    "answers at the address of")));
            pods.network().updateRecords();
            pods.await(() -> pods.areHealthy(NAMES));
            assertEquals("first", pods.exec("n2", "waystation receive orders"));
        }
    }

    /** The third node has its settings in a read-only directory, as from a ConfigMap. */
    private static void start(Pods pods, String name) throws IOException {
        Path etc = pods.home(name).resolve("etc");
        pods.startNode(
                name,
                Map.of(
                        "WAYSTATION_NODE_ID", name,
                        "WAYSTATION_ADMIN_PASSWORD", "choose a password",
                        "WAYSTATION_CLUSTER_SECRET", "0123456789abcdef",
                        "WAYSTATION_CLUSTER_NODES", "n1@n1:10913,n2@n2:10913,n3@n3:10913",
                        "WAYSTATION_NAMESERVER_LIST", "n1:9876,n2:9876,n3:9876",
                        "WAYSTATION_BROKER_GROUPS", "g1@n1+n2+n3",
                        "WAYSTATION_BROKER_STRATEGY", "sync"),
                name.equals("n3") ? Map.of(etc.toString(), etc) : Map.of());
    }
}
