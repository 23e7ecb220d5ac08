package io.waystation.simulation.site;

import static io.waystation.simulation.site.SiteNodes.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.site.SiteKeys;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Changes two paired nodes and their witness through the management API, with faults. */
@Tag("full")
@Tag("sites")
final class SiteChangesTest {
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
    void settingsMadeAtBothSitesBehindACutLinkAreMerged() throws Exception {
        pair();
        assertRefused("not a setting", () -> nodes.set("a1", "speed", "1"));
        assertRefused("no broker group g9", () -> nodes.set("a1", "mode.g9", "sync"));
        assertEquals("", nodes.set("b1", "dr.lag.bytesMax", "1GB").path("waitingFor").asText());
        assertEquals(1L << 30, nodes.configuration("a1").lagBytesMax());

        cutAndAwait();
        assertEquals("site b", nodes.set("a1", "lag.action", "refuse").path("waitingFor").asText());
        nodes.set("a1", "bandwidth.bytesPerSecond", "1MB");
        nodes.set("b1", "bandwidth.bytesPerSecond", "2MB");
        assertRefused(
                "Site b is unreachable", () -> nodes.api("a1").post("/dr/rotate-key", Map.of()));
        nodes.heal();
        nodes.awaitComplete();
        for (String node : List.of("a1", "b1")) {
            assertEquals("refuse", nodes.configuration(node).lagAction());
            assertEquals(2L << 20, nodes.configuration(node).bytesPerSecond());
        }
    }

    @Test
    void keyRotationSurvivesACutAtEachStepAndACrash() throws Exception {
        pair("w1");
        SiteKeys old = nodes.configuration("a1").keys();
        AtomicInteger cuts = cutAtSteps("b1", 0, 1, 2, 3);
        var request = request("b1", "/dr/rotate-key", Map.of());
        for (int step = 0; step <= 3; step++) {
            int reached = step + 1;
            nodes.await("step " + step, () -> cuts.get() == reached);
            nodes.await(
                    "the wait",
                    () -> nodes.overview("b1").path("waitingFor").asText().equals("site a"));
            assertTrue(nodes.accepts("a1"));
            if (step == 3) {
                nodes.node("b1").kill();
                nodes.start("b1");
            }
            nodes.heal();
        }
        nodes.awaitComplete();
        request.cancel(false);
        SiteKeys rotated = nodes.configuration("a1").keys();
        assertNotEquals(old.identityPem(), rotated.identityPem());
        assertEquals(List.of(rotated.identity().certificate()), rotated.trusted());
        assertEquals(rotated, nodes.configuration("b1").keys());
        assertEquals(rotated, nodes.configuration("w1").keys());
        assertEquals(1, nodes.api("a1").get("/dr").at("/0/epoch").asInt());
    }

    @Test
    void rotationThatWaitsForALostWitnessIsCancelledAndNotReportedAsComplete() throws Exception {
        pair("w1");
        AtomicInteger cuts = cutAtSteps("a1", 2);
        var request = request("a1", "/dr/rotate-key", Map.of());
        nodes.await("step 2", () -> cuts.get() == 1);
        nodes.node("w1").kill();
        nodes.heal();
        for (String node : List.of("a1", "b1")) {
            nodes.await(
                    "the wait",
                    () -> nodes.overview(node).path("waitingFor").asText().contains("witness"));
        }
        assertTrue(nodes.overview("b1").path("cancellable").asBoolean());
        nodes.api("a1").post("/dr/cancel", Map.of());
        nodes.await("the response", request::isDone);
        assertTrue(request.exceptionNow().getMessage().contains("was cancelled"));

        assertEquals("", nodes.set("a1", "witness", "").path("waitingFor").asText());
        assertEquals(
                "", nodes.api("a1").post("/dr/rotate-key", Map.of()).path("waitingFor").asText());
        SiteKeys rotated = nodes.configuration("b1").keys();
        assertEquals(List.of(rotated.identity().certificate()), rotated.trusted());
        nodes.awaitComplete();
    }

    @Test
    void aFormerMirrorIsPromotedAndDoesNotFenceTheOtherSiteWhenPairedAgain() throws Exception {
        pair();
        assertRefused(
                "no such read-only copy", () -> nodes.api("b1").post("/dr/promote", Map.of()));
        nodes.api("a1").post("/dr/unpair", Map.of());
        nodes.await("the end", () -> nodes.configuration("b1").keys().isEmpty());
        assertFalse(nodes.accepts("b1"));
        assertRefused(
                "no such read-only copy", () -> nodes.api("a1").post("/dr/promote", Map.of()));
        nodes.await(
                "the problem",
                () -> nodes.node("b1").problems().startsWith("DR_READ_ONLY_COPY (g1)"));
        assertEquals("", nodes.node("a1").problems());

        assertEquals(
                "PROMOTE_COPY", nodes.api("b1").get("/dr/promote").at("/steps/0/kind").asText());
        nodes.api("b1").post("/dr/promote", Map.of());
        nodes.await("a send at the former mirror", () -> nodes.accepts("b1"));
        nodes.await("the end of the problem", () -> nodes.node("b1").problems().isEmpty());
        assertTrue(nodes.accepts("a1"));

        nodes.api("b1").asAdministrator().post("/dr/join", Map.of("token", nodes.invite(Map.of())));
        nodes.await(
                "the alarm",
                () -> nodes.api("a1").get("/alarms").toString().contains("SPLIT_BRAIN"));
        assertTrue(nodes.accepts("a1"));
    }

    @Test
    void aClusteredMirrorReportsItsSeedingAndItsUnpairedCopy() throws Exception {
        nodes.startInCluster("a1", "g1");
        nodes.startInCluster("b1", "g1");
        nodes.await("a send", () -> nodes.accepts("a1"));
        nodes.pair(Map.of());
        String history = "/broker-groups/g1/history";
        nodes.await(
                "the election after the seeding",
                () -> {
                    JsonNode changes = nodes.api("b1").get(history);
                    return changes.size() > 1 && !changes.at("/0/servedAt").asText().isEmpty();
                });
        nodes.await(
                "its cause",
                () -> nodes.api("b1").get(history).at("/0/cause").asText().equals("SEEDED"));
        assertEquals(-1, nodes.api("b1").get(history).at("/0/withoutServiceMs").asLong());

        nodes.api("a1").post("/dr/unpair", Map.of());
        nodes.await("the alarm", () -> reportsCopy("b1"));
        nodes.await(
                "the copy's own state",
                () -> {
                    JsonNode copy = nodes.api("b1").get("/broker-groups/g1").at("/replicas/0");
                    return copy.path("state").asText().equals("MASTER");
                });
        assertFalse(reportsCopy("a1"));

        nodes.api("b1").post("/dr/promote", Map.of());
        nodes.await("the end of the alarm", () -> !reportsCopy("b1"));
    }

    private boolean reportsCopy(String node) {
        return nodes.api(node).get("/cluster/check").toString().contains("Make copies writable");
    }

    @Test
    void aMirrorTakesClusterBackups(@TempDir Path target) throws Exception {
        nodes.startStandalone("a1", "b1");
        nodes.administrator("b1")
                .put(
                        "/cluster-backups/schedule",
                        Map.of(
                                "location",
                                target.toString(),
                                "intervalMinutes",
                                0,
                                "passphrase",
                                ""));
        nodes.pair(Map.of());
        nodes.await("a send", () -> nodes.accepts("a1"));
        nodes.api("b1").post("/cluster-backups", Map.of());
        nodes.await(
                "the backup",
                () -> nodes.api("b1").get("/cluster-backups").at("/runs/0/endedMs").asLong() > 0);
        JsonNode run = nodes.api("b1").get("/cluster-backups").at("/runs/0");
        assertEquals("DONE", run.path("state").asText(), run::toString);
        assertTrue(nodes.api("a1").get("/cluster-backups").path("schedule").isNull());
    }

    @Test
    void witnessIsReplacedAndRemovedAcrossCuts() throws Exception {
        pair("w1");
        nodes.startStandalone("v1");
        nodes.set("a1", "leaseMs", "3s");
        String replacement = nodes.linkAddress("v1");
        nodes.set("a1", "witness", replacement);
        assertRefused(
                "one change at a time", () -> nodes.api("b1").post("/dr/rotate-key", Map.of()));
        nodes.api("b1").post("/dr/cancel", Map.of());
        assertEquals("", nodes.overview("a1").path("waitingFor").asText());

        String token = nodes.set("a1", "witness", replacement).path("token").asText();
        AtomicInteger cuts = cutAtSteps("a1", 1, 2);
        nodes.join("v1", token);
        nodes.await("step 1", () -> cuts.get() == 1);
        nodes.heal();
        nodes.await("step 2", () -> cuts.get() == 2);
        // The sites now have different witnesses, so the old one's lease expires.
        assertEquals(Optional.of(nodes.linkAddress("w1")), nodes.configuration("b1").witness());
        assertTrue(nodes.configuration("b1").isTakeoverSuspended());
        long cutNs = System.nanoTime();
        nodes.await(
                "three leases",
                () -> {
                    assertEquals("a", nodes.api("b1").get("/dr").at("/0/primary").asText());
                    return System.nanoTime() - cutNs > TimeUnit.SECONDS.toNanos(9);
                });
        nodes.heal();
        nodes.awaitComplete();
        assertEquals(Optional.of(replacement), nodes.configuration("b1").witness());
        nodes.await("the old witness to leave", () -> nodes.configuration("w1").keys().isEmpty());

        assertEquals("", nodes.set("b1", "witness", "").path("waitingFor").asText());
        nodes.await("the new witness to leave", () -> nodes.configuration("v1").keys().isEmpty());
        assertEquals(Optional.empty(), nodes.configuration("a1").witness());
        assertTrue(nodes.accepts("a1"));
    }

    @Test
    void oneOfTwoConcurrentProposalsIsCompletedAndTheOtherHasNoEffect() throws Exception {
        pair();
        cutAndAwait();
        storeProposal("a1", "dr.groups", "g1");
        storeProposal("b1", "dr.primary", "b");
        nodes.heal();

        nodes.awaitComplete();
        for (String node : List.of("a1", "b1")) {
            assertEquals(List.of("g1"), nodes.configuration(node).groups());
            assertEquals("a", nodes.configuration(node).primary());
        }
    }

    /** Leaves a site as if the link had failed just after an operator's change was accepted. */
    private void storeProposal(String node, String key, String value) throws Exception {
        String change =
                """
                {"number":1,"site":"%s","kind":"SETTINGS","values":{"%s":"%s"},"step":0}\
                """
                        .formatted(node.charAt(0), key, value);
        SiteConfigurations sites = nodes.node(node).sites();
        nodes.await(
                "the proposal",
                () -> {
                    SiteConfiguration old = sites.refresh();
                    Map<String, String> progress = new TreeMap<>(old.progress());
                    progress.put("CHANGE", change);
                    return sites.replace(old.withProgress(progress)).isPaired();
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void unpairingEndsAfterACut(int step) throws Exception {
        pair("w1");
        nodes.set("a1", "mode", "sync");
        AtomicInteger cuts = cutAtSteps("b1", step);
        var request = request("b1", "/dr/unpair", Map.of());
        nodes.await("the cut", () -> cuts.get() == 1);
        nodes.await(
                "the wait",
                () -> nodes.overview("b1").path("waitingFor").asText().equals("site a"));
        nodes.heal();

        assertEquals("", request.join().path("waitingFor").asText());
        for (String node : List.of("a1", "b1", "w1")) {
            nodes.await("the end at " + node, () -> nodes.configuration(node).keys().isEmpty());
        }
        assertTrue(nodes.accepts("a1"));
        assertEquals("b", nodes.configuration("b1").site());
    }

    @Test
    void primaryStopsTheWitnessBeforeItUnpairsAlone() throws Exception {
        pair("w1");
        cutAndAwait();
        assertRefused("dr failover --to b", () -> nodes.api("b1").post("/dr/unpair", Map.of()));

        nodes.api("a1").post("/dr/unpair", Map.of());
        assertTrue(nodes.configuration("w1").keys().isEmpty());
        assertTrue(nodes.accepts("a1"));
        nodes.api("b1").post("/dr/unpair", Map.of("force", true));
        assertFalse(nodes.accepts("b1"));
    }

    @Test
    void mirrorContinuesAloneAndTheLostSiteAndWitnessFollow() throws Exception {
        pair("w1");
        nodes.api("a1")
                .post(
                        "/dr/settings",
                        Map.of("values", Map.of("mode", "sync", "mirrorLoss", "refuse")));
        Map<String, String> confirmed = Map.of("lostSite", "a");
        assertRefused(
                "Site a responds", () -> nodes.api("b1").post("/dr/continue-alone", confirmed));
        nodes.node("w1").kill();
        nodes.node("a1").kill();
        nodes.await(
                "the preview",
                () -> nodes.api("b1").get("/dr/continue-alone").path("obstacles").isEmpty());
        assertRefused(
                "name that site",
                () -> nodes.api("b1").post("/dr/continue-alone", Map.of("lostSite", "b")));

        nodes.api("b1").post("/dr/continue-alone", confirmed);
        nodes.await("a send", () -> nodes.accepts("b1"));
        nodes.start("a1");
        nodes.start("w1");
        nodes.awaitComplete();
        assertEquals(Optional.empty(), nodes.configuration("a1").witness());
        assertEquals("b", nodes.api("a1").get("/dr").at("/0/primary").asText());
        nodes.await("the witness to leave", () -> nodes.configuration("w1").keys().isEmpty());
    }

    @Test
    void aBackupCountsOnlyWhileTheMirrorFollows(@TempDir Path target) throws Exception {
        nodes.startStandalone("a1", "b1");
        for (String node : List.of("a1", "b1")) {
            nodes.administrator(node)
                    .put(
                            "/cluster-backups/schedule",
                            Map.of(
                                    "location",
                                    target.toString(),
                                    "intervalMinutes",
                                    0,
                                    "passphrase",
                                    ""));
        }
        nodes.pair(Map.of());
        assertEquals("DONE", backUp("b1", 0).path("state").asText());
        JsonNode verified = nodes.api("b1").get("/cluster-backups").path("groups");

        cutAndAwait();
        JsonNode run = backUp("b1", 1);
        assertEquals("UNCONFIRMED", run.path("state").asText());
        assertTrue(run.path("message").asText().contains("follow its primary"), run::toString);
        assertEquals(verified, nodes.api("b1").get("/cluster-backups").path("groups"));
        assertEquals("DONE", backUp("a1", 0).path("state").asText());
    }

    private JsonNode backUp(String node, int index) throws Exception {
        nodes.api(node).post("/cluster-backups", Map.of());
        String run = "/runs/" + index;
        nodes.await(
                "the backup",
                () -> nodes.api(node).get("/cluster-backups").at(run + "/endedMs").asLong() > 0);
        return nodes.api(node).get("/cluster-backups").at(run);
    }

    private void pair(String... witness) throws Exception {
        nodes.startStandalone("a1", "b1");
        nodes.startStandalone(witness);
        nodes.pair(Map.of(), witness);
        nodes.await("a send", () -> nodes.accepts("a1"));
    }

    private void cutAndAwait() throws Exception {
        nodes.cut();
        for (String node : List.of("a1", "b1")) {
            nodes.await(
                    "the cut",
                    () ->
                            nodes.api(node)
                                    .get("/dr")
                                    .at("/0/state")
                                    .asText()
                                    .equals("disconnected"));
        }
    }

    private CompletableFuture<JsonNode> request(String node, String path, Map<String, ?> body) {
        return CompletableFuture.supplyAsync(
                () -> nodes.api(node).post(path, body), Thread::startVirtualThread);
    }

    /** Cuts the link when a node stores each of the steps, and counts the cuts. */
    private AtomicInteger cutAtSteps(String node, int... steps) {
        AtomicInteger cuts = new AtomicInteger();
        for (int step : steps) {
            onStep(
                    node,
                    step,
                    () -> {
                        nodes.cut();
                        cuts.incrementAndGet();
                    });
        }
        return cuts;
    }

    /** Runs a task once, before the node reports that it has applied the step. */
    private void onStep(String node, int step, Runnable task) {
        AtomicBoolean hasRun = new AtomicBoolean();
        nodes.node(node)
                .sites()
                .subscribe(
                        "the test",
                        configuration -> {
                            String change = configuration.progress().getOrDefault("CHANGE", "");
                            if (change.contains("\"step\":" + step + ",")
                                    && !hasRun.getAndSet(true)) {
                                task.run();
                            }
                        });
    }
}
