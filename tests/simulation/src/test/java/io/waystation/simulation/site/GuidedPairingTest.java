package io.waystation.simulation.site;

import static io.waystation.simulation.site.SiteNodes.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.GroupName;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Pairs running nodes through the management API, and lets nodes and groups follow. */
@Tag("full")
@Tag("sites")
final class GuidedPairingTest {
    private SiteNodes nodes;

    @BeforeEach
    void create(@TempDir Path directory) {
        nodes = new SiteNodes(directory);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @Test
    void refusedTokensChangeNothingAndNeitherWitnessNorNewKeyStopsWrites() throws Exception {
        nodes.startStandalone("a1", "b1", "c1", "w1");
        nodes.await("a send", () -> nodes.accepts("a1"));
        assertEquals("SINGLE_SITE", check("a1").path("siteLoss").asText());
        assertRefused("different names", () -> nodes.invite(Map.of("mirror", "a")));
        assertRefused("dr.mode", () -> nodes.invite(Map.of("mode", "fast")));

        String cancelled = nodes.invite(Map.of("site", "typo", "mirrorNodes", "127.0.0.1"));
        nodes.api("a1").post("/dr/unpair", Map.of());
        assertRefused("use a new token", () -> nodes.join("b1", cancelled));
        String replaced = nodes.invite(Map.of("witness", nodes.linkAddress("w1"), "mode", "sync"));
        String token = nodes.administrator("a1").post("/dr/token", Map.of()).path("token").asText();
        assertRefused("This token was replaced", () -> nodes.join("b1", replaced));
        assertRefused("not a complete", () -> nodes.join("b1", token.substring(0, 200)));
        assertRefused("name cannot change", () -> nodes.join("a1", token));
        assertEquals(Map.of(), nodes.configuration("b1").settings());
        assertEquals("WAITING", nodes.api("a1").get("/dr/progress").at("/steps/0/status").asText());
        assertTrue(nodes.accepts("a1"));

        nodes.set("a1", "leaseMs", "10s");
        assertEquals("b", nodes.join("b1", token).path("site").asText());
        assertRefused("already used this token", () -> nodes.join("c1", token));
        assertEquals(Map.of(), nodes.configuration("c1").settings());
        nodes.await(
                "the wait for the witness",
                () -> nodes.overview("b1").path("waitingFor").asText().startsWith("the witness"));
        assertEquals(Optional.empty(), nodes.configuration("a1").witness());
        nodes.await(
                "mirroring",
                () -> nodes.api("a1").get("/dr").at("/0/state").asText().equals("mirroring"));
        assertTrue(nodes.accepts("a1"));

        nodes.join("w1", token);
        sendUntil(() -> nodes.api("a1").get("/dr/progress").path("complete").asBoolean());
        var rotation =
                CompletableFuture.supplyAsync(
                        () -> nodes.api("b1").post("/dr/rotate-key", Map.of()),
                        Thread::startVirtualThread);
        sendUntil(rotation::isDone);
        assertEquals("", rotation.join().path("waitingFor").asText());
        nodes.awaitComplete();
        assertEquals(Optional.of(nodes.linkAddress("w1")), nodes.configuration("b1").witness());
        assertEquals("sync", nodes.overview("b1").at("/groups/0/mode").asText());
        assertFalse(nodes.configuration("a1").isTakeoverSuspended());
        assertTrue(nodes.accepts("a1"));
        nodes.await(
                "the check of the sites", () -> check("b1").path("survivesSiteLoss").asBoolean());
        assertRefused("already paired", () -> nodes.invite(Map.of()));
    }

    private JsonNode check(String node) {
        return nodes.api(node).get("/cluster/check");
    }

    @Test
    void sitesTrustEachOthersCaUntilTheyUnpair() throws Exception {
        nodes.startStandalone("a1", "b1");
        nodes.pair(Map.of());
        NodeApi primary = nodes.administrator("a1");
        String ca =
                primary.put("/tls/mode", Map.of("mode", "permissive")).path("trustPem").asText();
        nodes.node("b1")
                .service(NodeTransport.class)
                .orElseThrow()
                .tls()
                .admin()
                .setMode(TlsPolicy.PERMISSIVE);
        nodes.await("the CA", () -> trusts("b1", ca));
        nodes.await(
                "the mirror's CA",
                () -> Pem.certificates(primary.get("/tls").path("trustPem").asText()).size() == 2);
        String all = primary.post("/tls/prepare-ca", Map.of()).path("trustPem").asText();
        assertEquals(3, Pem.certificates(all).size());
        nodes.await("the next CA", () -> trusts("b1", all));

        primary.post("/dr/unpair", Map.of());
        nodes.await("the end of the trust", () -> !trusts("b1", ca));
    }

    private boolean trusts(String node, String pem) throws IOException {
        return Pem.certificates(
                        Files.readString(nodes.node(node).data().resolve("tls/local-trust.pem")))
                .containsAll(Pem.certificates(pem));
    }

    @Test
    void mirrorShowsItsOwnReplicasAndForgetsTheRouteWhenItUnpairs() throws Exception {
        nodes.startInCluster("a1", "g1");
        nodes.startInCluster("b1", "g1");
        nodes.pair(Map.of());
        RouteRegistry routes = nodes.node("b1").service(RouteRegistry.class).orElseThrow();
        GroupName group = new GroupName("g1");
        nodes.await("the route", () -> !routes.replicas(group).isEmpty());
        JsonNode replica = nodes.api("b1").get("/broker-groups").at("/0/replicas/0");
        assertEquals(nodes.id("b1"), replica.path("node").asText());
        assertEquals("MASTER", replica.path("state").asText());

        nodes.api("a1").post("/dr/unpair", Map.of());
        nodes.await("the withdrawal", () -> routes.replicas(group).isEmpty());
    }

    @Test
    void standaloneMirrorCannotCreateGroups() throws Exception {
        nodes.startInCluster("a1", "g1,g2");
        nodes.startStandalone("b1");
        String token = nodes.invite(Map.of());
        assertRefused("cannot create the groups [g2]", () -> nodes.join("b1", token));

        nodes.pair(Map.of("groups", "g1"));
        assertRefused("standalone", () -> nodes.set("b1", "groups", "g1,g2"));
    }

    @Test
    void groupsAndNodesFollowAtTheOtherSite() throws Exception {
        nodes.startInCluster("a1", "g1,g2");
        nodes.startInCluster("b1", "g1");
        nodes.pair(Map.of());
        assertEquals(List.of("g1", "g2"), groups("b1"));

        nodes.api("b1").post("/broker-groups/g3/create", Map.of());
        nodes.await("the new group", () -> groups("a1").contains("g3"));
        nodes.awaitComplete();
        nodes.api("a1").post("/broker-groups/g3/delete", Map.of("force", true));
        nodes.await("the finding", () -> gaps().contains("Group g3 was deleted at site a"));
        assertEquals(List.of("g1", "g2", "g3"), groups("b1"));
        nodes.api("b1").post("/broker-groups/g3/delete", Map.of("force", true));

        nodes.startInCluster("b2", "g1");
        nodes.await(
                "the new node",
                () -> nodes.configuration("a1").sites().get("b").contains(nodes.linkAddress("b2")));
        nodes.await("no gaps", () -> gaps().equals("[]"));
        nodes.await(
                "its id",
                () -> nodes.configuration("b1").progress().get("MEMBERS").contains(nodes.id("b2")));
        nodes.api("b1").post("/nodes/" + nodes.id("b2") + "/decommission", Map.of());
        nodes.await("its removal", () -> nodes.configuration("a1").sites().get("b").size() == 1);
        nodes.await("no gaps", () -> gaps().equals("[]"));
        assertEquals(List.of("g1", "g2"), groups("a1"));
    }

    @Test
    void mirroredGroupsChangeAndActiveActiveSitesUnpair() throws Exception {
        nodes.startInCluster("a1", "g1");
        nodes.startInCluster("b1", "g1,g2");
        nodes.await("a send", () -> nodes.accepts("b1", 1));
        nodes.pair(Map.of("groups", "g1"));

        nodes.set("a1", "groups", "g1,g2");
        nodes.await("the new group", () -> groups("a1").contains("g2"));
        nodes.awaitComplete();
        assertEquals(List.of("a", "b"), nodes.api("a1").get("/dr").findValuesAsText("primary"));

        String preview = nodes.api("b1").get("/dr/unpair").toString();
        assertTrue(
                preview.contains("Group g1 continues at site a")
                        && preview.contains("Site a keeps its copy of group g2"),
                preview);
        assertEquals("", nodes.api("b1").post("/dr/unpair", Map.of()).path("waitingFor").asText());
        nodes.await("the other site", () -> !nodes.configuration("a1").isPaired());
        assertTrue(nodes.accepts("a1", 0));
        assertTrue(nodes.accepts("b1", 1));
        assertEquals(List.of("g1", "g2"), groups("a1"));
    }

    /** Waits for a condition, and fails if site a refuses a send meanwhile. */
    private void sendUntil(BooleanSupplier condition) throws Exception {
        nodes.await(
                "the change",
                () -> {
                    assertTrue(nodes.accepts("a1"));
                    return condition.getAsBoolean();
                });
    }

    private List<String> groups(String node) {
        return nodes.overview(node).path("groups").findValuesAsText("group");
    }

    private String gaps() {
        return nodes.api("a1").get("/dr/gaps").toString();
    }
}
