package io.waystation.bridge.activemq;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.embedded.OptionalBundles;
import io.waystation.simulation.site.SiteNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Imports into a node with the command. */
@Tag("full")
@Tag("migration")
final class ActiveMqImportTest {
    private static final String REGEX_FILTER =
            """
            <destinationInterceptors><virtualDestinationInterceptor><virtualDestinations>
              <compositeQueue name="IN"><forwardTo>
                <filteredDestination selector="REGEX('^a', b)" queue="OUT"/>
              </forwardTo></compositeQueue>
            </virtualDestinations></virtualDestinationInterceptor></destinationInterceptors>
            """;

    @TempDir private Path directory;

    @Test
    void importsOnlyWithConsentAndCanBeRepeated() throws Exception {
        try (SiteNodes nodes = new SiteNodes(directory.resolve("nodes"))) {
            nodes.startStandalone("a1");
            NodeApi admin = nodes.administrator("a1");
            OptionalBundles.installAll(admin);
            EmbeddedNode node = nodes.node("a1");
            Map<String, byte[]> files = Samples.shop("activemq.xml", "billing, shops", "billing");

            String yaml = migrate(node, Samples.shop(), "--definitions");
            assertTrue(yaml.contains("name: ORDERS.IN"), yaml);
            String refusal =
                    assertThrows(NodeApi.Refused.class, () -> post(admin, files)).getMessage();
            assertTrue(refusal.contains("admin right"), refusal);
            assertEquals(0, admin.get("/client-users").size());

            admin.post("/client-users", Map.of("accessKey", "other", "queues", Map.of(">", "SUB")));
            refusal =
                    assertThrows(NodeApi.Refused.class, () -> post(admin, Samples.shop()))
                            .getMessage();
            assertTrue(refusal.contains("further destinations: other"), refusal);
            admin.delete("/client-users/other");

            Map<String, byte[]> regex =
                    Samples.shop("activemq.xml", "<teleporter range=\"far\"/>", REGEX_FILTER);
            String assessed = migrate(node, regex, "--dry-run");
            assertTrue(
                    assessed.matches(
                            "(?s).*UNSUPPORTED +compositeQueue name=IN +Invalid message"
                                    + " selector.*"),
                    assessed);
            admin.post(
                    "/jms/routes/r/preview",
                    Map.of("mode", "copy", "from", "queue://A", "to", List.of("queue://B")));
            try (Waystation client =
                    Waystation.connect(ClientOptions.of(nodes.nameServerOf("a1").endpoint()))) {
                assertFalse(client.admin().isJmsInUse(), "A dry run has fixed the JMS home group");
            }

            String report = migrate(node, files, "--force");
            assertTrue(report.contains("turns access control on"), report);
            assertTrue(admin.get("/jms/routes").toString().contains("activemq.VirtualTopic.>"));
            assertTrue(admin.get("/access-control").path("on").asBoolean());
            assertEquals(
                    List.of("billing", "intern", "shop"),
                    admin.get("/client-users").findValuesAsText("accessKey"));
            assertTrue(
                    admin.get("/jms/queues/ORDERS.IN/settings")
                            .toString()
                            .contains("DLQ.ORDERS.IN"));
            assertEquals(
                    0, admin.upload("/definitions", yaml.getBytes(StandardCharsets.UTF_8)).size());
            assertTrue(migrate(node, files, "--force").contains("New objects: 0."));
            for (String target : List.of("FIRST", "SECOND")) {
                String composite =
                        REGEX_FILTER.replaceFirst(
                                "<filteredDestination[^>]*>",
                                "<queue physicalName='" + target + "'/>");
                migrate(
                        node,
                        Samples.shop("activemq.xml", "<teleporter range=\"far\"/>", composite),
                        "--force");
            }
            String routes = admin.get("/jms/routes").toString();
            assertTrue(routes.contains("queue://SECOND") && !routes.contains("FIRST"), routes);
            assertFalse(admin.get("/audit").toString().contains("-password"));

            admin.post("/access-control", Map.of("on", false));
            refusal =
                    assertThrows(NodeApi.Refused.class, () -> post(admin, Samples.shop()))
                            .getMessage();
            assertTrue(refusal.contains("admits everybody"), refusal);
        }
    }

    private static void post(NodeApi admin, Map<String, byte[]> files) {
        Map<String, String> encoded = new HashMap<>();
        files.forEach((name, file) -> encoded.put(name, Base64.getEncoder().encodeToString(file)));
        admin.post("/activemq/import", Map.of("files", encoded));
    }

    private String migrate(EmbeddedNode node, Map<String, byte[]> files, String option)
            throws IOException {
        List<String> command = new ArrayList<>(List.of("migrate", "activemq", option));
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            command.add(Files.write(directory.resolve(file.getKey()), file.getValue()).toString());
        }
        try (ApiPort port = new ApiPort(node)) {
            port.signInAsAdministrator();
            return node.execute(command.toArray(String[]::new));
        }
    }
}
