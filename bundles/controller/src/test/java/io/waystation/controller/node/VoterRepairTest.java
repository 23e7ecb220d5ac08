package io.waystation.controller.node;

import static io.waystation.controller.node.TestCluster.IDS;
import static io.waystation.controller.node.TestCluster.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ControllerState;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.internal.recovery.QuorumRecovery;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tests the repair and recovery of three real voters whose files are damaged or lost. */
@SuppressWarnings("NullAway.Init") // JUnit calls the set-up method first.
@Tag("full")
@Tag("accidents")
final class VoterRepairTest {
    private static final NodeId N1 = IDS.get(0);
    private static final NodeId N2 = IDS.get(1);
    private static final NodeId N3 = IDS.get(2);
    private static final String RETENTION = "group.g1.retentionHours";

    @TempDir Path directory;
    private TestCluster nodes;
    private VoterSet initialVoters;

    @BeforeEach
    void start() {
        nodes = new TestCluster(directory, TestCluster.SHORT, IDS, IDS);
        await(() -> state().voters().nodes().size() == IDS.size(), () -> "three voters");
        await(() -> state().group(TestCluster.GROUP) != null, () -> "the group");
        initialVoters = state().voters();
        var _ = nodes.change(0, "test", Map.of(RETENTION, Optional.of("720")));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aVoterWithAFlippedBitIsRebuilt() throws IOException {
        stopUpToDate(N1);
        replace(files(N1).database(), "\3" + "720", "\3" + "320");

        nodes.start(N1);

        assertRebuilt();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"no database", "zeroed database", "no log", "damaged log", "no checksum"})
    void aDamagedVoterIsRebuilt(String damage) throws IOException, SQLException {
        stopUpToDate(N1);
        Path database = files(N1).database();
        switch (damage) {
            case "no database" -> Files.delete(database);
            case "zeroed database" -> Files.write(database, new byte[(int) Files.size(database)]);
            case "no log" -> VoterDirectory.delete(files(N1).raft());
            case "damaged log" -> {
                try (Stream<Path> all = Files.walk(files(N1).raft())) {
                    for (Path file : all.filter(Files::isRegularFile).toList()) {
                        Files.writeString(file, "not a log");
                    }
                }
            }
            default -> {
                // Delete the database's checksum row, as a downgrade to an earlier release does.
                // The corruption below can then be detected only by comparing state digests with
                // the other voters.
                ControllerDatabaseTest.execute(
                        files(N1).path(), "DELETE FROM applied WHERE log_index < 0");
                replace(database, "\3" + "720", "\3" + "320");
            }
        }

        nodes.start(N1);

        assertRebuilt();
    }

    @Test
    void aVoterThatIsAheadOfTheMajorityIsRebuilt() {
        stopUpToDate(N1);
        try (ControllerDatabase database = ControllerDatabase.open(files(N1).path())) {
            Snapshot applied = database.applied();
            database.replace(new Snapshot(applied.index() + 1_000, applied.state()));
        }
        // Give the other voters a longer log, so that one of them remains the leader.
        nodes.putKeyValue("account.ada", "hash");

        nodes.start(N1);

        assertRebuilt();
    }

    @Test
    void aDamagedVoterKeepsItsFilesWhileTheOthersHaveNoLeader() throws IOException {
        stopUpToDate(N1);
        nodes.kill(N2);
        nodes.kill(N3);
        replace(files(N1).database(), "\3" + "720", "\3" + "320");

        nodes.start(N1);

        assertEquals(List.of("VOTER_DAMAGED"), nodes.alarms(N1));
        assertFalse(nodes.isVoting(N1));
        assertTrue(files(N1).hasDatabase());
        nodes.start(N3);
        nodes.start(N2);
        assertRebuilt();
    }

    @Test
    void oneSurvivorContinuesFromItsLogAfterAnInterruptedRecovery() throws IOException {
        stopUpToDate(N1);
        Path older = Files.copy(files(N1).database(), directory.resolve("older"));
        nodes.start(N1);
        nodes.putKeyValue("account.ada", "hash");
        stopUpToDate(N1);
        // Simulate a power failure, which loses the last commands from the database but not from
        // the log.
        Files.copy(older, files(N1).database(), StandardCopyOption.REPLACE_EXISTING);
        for (NodeId lost : List.of(N2, N3)) {
            nodes.kill(lost);
            nodes.wipe(lost);
        }
        assertThrows(WaystationException.class, () -> new OfflineRecovery().preview(request(N2)));

        assertEquals(Set.of(N2, N3), new OfflineRecovery().recover(request(N1)).lost());
        Files.move(files(N1).path(), nodes.data(N1).resolve("controller.recovering"));
        assertEquals(Set.of(N2, N3), new OfflineRecovery().recover(request(N1)).lost());
        IDS.reversed().forEach(nodes::start);

        awaitNewMembers(IDS);
        nodes.kill(N1);
        assertEquals("720", state().configuration().values().get(RETENTION));
        assertEquals("hash", state().keyValues().values().get("account.ada"));
    }

    @Test
    void aMajorityThatReturnsAfterARecoveryYields() throws IOException {
        stopUpToDate(N1);
        nodes.putKeyValue("account.late", "only on n2 and n3");
        QuorumRecovery.Plan _ = new OfflineRecovery().recover(request(N1));

        nodes.start(N1);

        awaitNewMembers(IDS);
        assertEquals(Map.of(), state().keyValues().values());
        for (NodeId returned : List.of(N2, N3)) {
            assertEquals(List.of("VOTER_SUPERSEDED"), nodes.alarms(returned));
            assertTrue(
                    Files.isDirectory(nodes.data(returned).resolve("controller.replaced-1/raft")));
        }
    }

    private QuorumRecovery.Request request(NodeId survivor) {
        return new QuorumRecovery.Request(
                survivor,
                nodes.data(survivor),
                TestCluster.stores(),
                null,
                Map.of("broker.strategy", "sync"),
                System.currentTimeMillis());
    }

    private void assertRebuilt() {
        await(
                () -> nodes.alarms(N1).equals(List.of("VOTER_REBUILT")),
                () -> "a rebuild: " + nodes.alarms(N1));
        awaitNewMembers(List.of(N1));
        assertTrue(Files.isDirectory(nodes.data(N1).resolve("controller.damaged-1")));
        assertEquals(List.of(), nodes.alarms(N2));
        assertEquals(List.of(), nodes.alarms(N3));
        stopUpToDate(N1);
        assertEquals("720", stored(N1).configuration().values().get(RETENTION));
    }

    private void awaitNewMembers(List<NodeId> replaced) {
        await(
                () -> {
                    VoterSet now = state().voters();
                    return now.nodes().size() == IDS.size()
                            && replaced.stream()
                                    .noneMatch(node ->
                                            now.includes(
                                                    node,
                                                    initialVoters.members().getOrDefault(node, 0)));
                },
                () -> "new members on " + replaced + ": " + state().voters());
    }

    private void stopUpToDate(NodeId node) {
        ControllerState expected = state();
        await(
                () -> {
                    ControllerState own = nodes.applied(node);
                    return own.configuration().revision() == expected.configuration().revision()
                            && own.keyValues().revision() == expected.keyValues().revision();
                },
                () -> node + " is up to date");
        nodes.kill(node);
    }

    private ControllerState stored(NodeId node) {
        try (ControllerDatabase database = ControllerDatabase.open(files(node).path())) {
            return database.applied().state();
        }
    }

    private ControllerState state() {
        return nodes.view().state();
    }

    private VoterDirectory files(NodeId node) {
        return new VoterDirectory(nodes.data(node).resolve("controller"));
    }

    static void replace(Path file, String intact, String damaged) throws IOException {
        String before = Files.readString(file, StandardCharsets.ISO_8859_1);
        String after = before.replace(intact, damaged);
        assertNotEquals(before, after, "nothing to damage");
        Files.writeString(file, after, StandardCharsets.ISO_8859_1);
    }
}
