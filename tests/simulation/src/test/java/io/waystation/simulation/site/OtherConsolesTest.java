package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.recovery.site.Consoles;
import io.waystation.management.recovery.site.Consoles.Console;
import io.waystation.management.service.Management;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests the list of consoles that a page offers when its node fails. */
@Tag("full")
@Tag("sites")
final class OtherConsolesTest {

    @Test
    void listsTheConsolesOfBothSites(@TempDir Path directory) throws Exception {
        try (SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startInCluster("a1", "g1");
            nodes.startInCluster("a2", "g1");
            nodes.startInCluster("a3", "g1");
            nodes.startStandalone("b1");
            nodes.node("a1").announceConsole("https://127.0.0.1:1");
            nodes.node("a2").announceConsole("https://[::1]:2");
            nodes.node("a3").announceConsole("not a URL");
            nodes.node("b1").announceConsole("http://localhost:4");
            var _ = nodes.join("b1", nodes.invite(Map.of()));
            nodes.awaitComplete();

            Consoles consoles = nodes.node("a1").service(Management.class).orElseThrow().consoles();
            nodes.await("the consoles", () -> consoles.others().size() >= 2);
            assertEquals(
                    List.of(
                            new Console(nodes.id("a2"), "", "https://[::1]:2", "127.0.0.1"),
                            new Console(nodes.id("b1"), "b", "http://localhost:4", "127.0.0.1")),
                    consoles.others());
        }
    }
}
