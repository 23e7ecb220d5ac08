package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tests the first start of homes below the last release's feature level, which converts them. */
@Tag("full")
@Tag("upgrade")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class ConversionTest {

    /** The parts of a data directory, in the order in which a start converts them. */
    private static final List<String> PARTS = List.of("cluster.properties", "management", "groups");

    private static final String NO_FAILOVER = "cannot fail over";

    @ParameterizedTest
    @FieldSource("io.waystation.system.release.UnfinalizedHome#ALL")
    void aHomeThatWasNeverFinalizedOpensWhole(UnfinalizedHome home) throws Exception {
        try (Deployment nodes = deploy(home.origin())) {
            home.openAndVerify(nodes);
            assertFinalizes(nodes);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"single", "sync"})
    void theNextStartCompletesAConversionThatAKillHasInterrupted(String name) throws Exception {
        Fixture fixture = new Fixture(Released.THIRD, name);
        try (Deployment nodes = deploy(fixture)) {
            Fixture.Expected expected = fixture.unpack(nodes.directory());
            for (String part : PARTS) {
                startAndKillAtTheFirstWrite(nodes, part);
            }

            fixture.startAndVerify(nodes, expected);
            assertFinalizes(nodes);
        }
    }

    @Test
    void aNodeDoesNotStartBesideAnOlderReleaseAndNamesBothWaysForward() throws Exception {
        Release older = Released.FIFTH.installed();
        Path directory = ServerKind.WAYSTATION.newDirectory();
        try (Deployment nodes = new Deployment(older, "sync", 1, directory)) {
            nodes.start();
            try (Waystation client = nodes.connect()) {
                SampleTopic.create(client, "Orders").send(List.of("kept"));
            }

            String refusal =
                    assertThrows(ClusterException.class, () -> nodes.install("n3", Release.CURRENT))
                            .toString();
            assertTrue(refusal.contains("stop all nodes and upgrade them together"), refusal);
            assertTrue(refusal.contains("roll through each release"), refusal);

            // The refused start has converted nothing, so rolling through each release stays open.
            nodes.install("n3", older);

            nodes.installEverywhereAtOnce(Release.CURRENT);
            try (Waystation client = nodes.connect()) {
                assertEquals(List.of("kept"), new SampleTopic(client, "Orders").bodies());
            }
            assertFinalizes(nodes);
        }
    }

    @Test
    void aMirrorThatIsUpgradedFirstDoesNotTakeOverWithoutWhatItHasRefused() throws Exception {
        ClusterPlan plan = new ClusterPlan(2, 1, "sync", Map.of(), SiteLayout.TWO_AND_WITNESS);
        Path directory = ServerKind.WAYSTATION.newDirectory();
        try (Deployment nodes = new Deployment(Released.FIFTH.installed(), plan, directory)) {
            nodes.start();
            nodes.cluster().killAll(List.of("b1", "b2"));
            nodes.start(List.of("b1", "b2"), Release.CURRENT);
            awaitAtMirror(nodes, status -> status.contains("is not mirrored"));
            try (Waystation client = nodes.connect()) {
                SampleTopic.create(client, "Orders").send(List.of("kept"));
            }
            awaitAtMirror(nodes, status -> status.contains("\"lagMessages\":1,"));

            nodes.cluster().killAll(List.of("a1", "a2"));
            awaitAtMirror(nodes, status -> status.contains(NO_FAILOVER));

            // One node reports the new level, but has no majority. Its grace period then ends.
            int refusals = refusedFailovers(nodes);
            nodes.start(List.of("a1"), Release.CURRENT);
            awaitAtMirror(nodes, _ -> refusedFailovers(nodes) > refusals);

            nodes.start(List.of("a2"), Release.CURRENT);
            awaitAtMirror(nodes, status -> status.contains("\"state\":\"mirroring\""));
            try (Waystation client = nodes.connect()) {
                assertEquals(List.of("kept"), new SampleTopic(client, "Orders").bodies());
            }
        }
    }

    private static void awaitAtMirror(Deployment nodes, Predicate<String> condition) {
        AtomicReference<String> status = new AtomicReference<>("");
        Deployment.eventually()
                .failFast("the mirror took over", () -> status.get().contains("\"epoch\":2"))
                .until(
                        () ->
                                status.updateAndGet(
                                        _ -> nodes.queryAt("b1", "dr", "status", "--json")),
                        condition);
    }

    private static int refusedFailovers(Deployment nodes) {
        try {
            return (int)
                    Stream.concat(nodes.log("b1").stream(), nodes.log("b2").stream())
                            .filter(line -> line.contains(NO_FAILOVER))
                            .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertFinalizes(Deployment nodes) throws Exception {
        assertEquals(Released.LATEST.level(), nodes.featureLevel(Deployment.FIRST));
        nodes.finalizeUpgrade(Deployment.FIRST);
        assertEquals(FeatureLevel.LATEST.number(), nodes.featureLevel(Deployment.FIRST));
        nodes.assertNothingWasUndecodable();
    }

    /** Starts all nodes, and kills them as soon as the first one writes to a part of its data. */
    private static void startAndKillAtTheFirstWrite(Deployment nodes, String part)
            throws Exception {
        Path watched = nodes.cluster().home(Deployment.FIRST).resolve("data").resolve(part);
        Map<Path, FileTime> before = modificationTimes(watched);
        List<Process> processes = new ArrayList<>();
        try {
            for (String node : nodes.nodes()) {
                Path output = nodes.directory().resolve(node + "-killed-at-" + part + ".log");
                processes.add(Release.CURRENT.startNode(nodes.cluster().home(node), output));
            }
            Deployment.eventually()
                    .alias("a write to " + part)
                    .pollInterval(Duration.ofMillis(2))
                    .failFast(() -> !processes.stream().allMatch(Process::isAlive))
                    .until(() -> !modificationTimes(watched).equals(before));
        } finally {
            processes.forEach(Process::destroyForcibly);
            processes.forEach(process -> process.onExit().join());
        }
    }

    private static Map<Path, FileTime> modificationTimes(Path root) throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        return times;
    }

    private static Deployment deploy(Fixture fixture) {
        return fixture.deploy(Release.CURRENT, ServerKind.WAYSTATION.newDirectory());
    }
}
