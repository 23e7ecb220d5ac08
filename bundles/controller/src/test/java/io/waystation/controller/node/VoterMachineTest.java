package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupCommand.Configure;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.protocol.CommandCodec;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests how a voter applies the controller's log across restarts and snapshots. */
@SuppressWarnings("NullAway.Init") // JUnit injects the directory.
class VoterMachineTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    /** Commands that would produce a different state if they were applied twice. */
    private static final List<ControllerCommand> COMMANDS =
            List.of(
                    new Configure(GROUP, List.of(A, B)),
                    new Configure(GROUP, List.of(B, A)),
                    new Configure(GROUP, List.of(A, B)),
                    new ReplaceConfiguration(1, "a", 10, 0, 0, Map.of("group.g.minInSync", "1")),
                    new ReplaceConfiguration(2, "b", 20, 1, 0, Map.of("group.g.minInSync", "3")),
                    new ReplaceConfiguration(3, "c", 30, 1, 0, Map.of()));

    @TempDir Path directory;

    @Test
    void skipsAppliedCommandsAfterRestart() {
        ControllerState before = applyAll("a");
        assertEquals(2, before.configuration().revision());
        assertEquals(
                Map.of("minInSync", "3"),
                Objects.requireNonNull(before.group(GROUP)).decision().options());
        assertEquals(before, applyAll("a"));
    }

    @Test
    void loadsSnapshotIntoEmptyDatabaseAndResumes() throws IOException {
        Path snapshot = Files.createDirectories(directory.resolve("snapshot"));
        ControllerState before;
        try (ControllerDatabase database = database("a")) {
            VoterMachine machine = new VoterMachine(database, () -> {});
            apply(machine);
            machine.saveSnapshot(snapshot);
            before = machine.state();
        }
        try (ControllerDatabase database = database("b")) {
            VoterMachine machine = new VoterMachine(database, () -> {});
            machine.loadSnapshot(snapshot);
            assertEquals(before, machine.state());
            apply(machine);
            assertEquals(before, machine.state());
            assertEquals(new Snapshot(COMMANDS.size(), before), database.applied());
        }
    }

    @Test
    void ignoresOlderSnapshot() throws IOException {
        Path snapshot = Files.createDirectories(directory.resolve("snapshot"));
        try (ControllerDatabase database = database("a")) {
            VoterMachine machine = new VoterMachine(database, () -> {});
            machine.saveSnapshot(snapshot);
            apply(machine);
            ControllerState before = machine.state();
            machine.loadSnapshot(snapshot);
            assertEquals(before, machine.state());
        }
    }

    @Test
    void refusesADamagedSnapshotUntilItIsRewritten() throws IOException {
        Path snapshot = Files.createDirectories(directory.resolve("snapshot"));
        try (ControllerDatabase first = database("a");
                ControllerDatabase second = database("b")) {
            VoterMachine source = new VoterMachine(first, () -> {});
            VoterMachine target = new VoterMachine(second, () -> {});
            apply(source);
            source.saveSnapshot(snapshot);
            VoterRepairTest.replace(snapshot.resolve("controller"), "minInSync", "minInSynb");

            assertThrows(VoterDamagedException.class, () -> target.loadSnapshot(snapshot));

            new SnapshotFiles(snapshot).repair(source.applied());
            target.loadSnapshot(snapshot);
            assertEquals(source.state(), target.state());
        }
    }

    @Test
    void readsTheDigestMessage() {
        ByteBuffer bytes =
                ByteBuffer.allocate(25).put((byte) 1).putLong(2).putLong(3).putLong(4).flip();

        assertEquals(bytes, new VoterDigests.Digest(2, 3, 4).encode());
        assertEquals(new VoterDigests.Digest(2, 3, 4), VoterDigests.Digest.decode(bytes));
    }

    private ControllerState applyAll(String voter) {
        try (ControllerDatabase database = database(voter)) {
            VoterMachine machine = new VoterMachine(database, () -> {});
            apply(machine);
            return machine.state();
        }
    }

    private static void apply(VoterMachine machine) {
        for (int i = 0; i < COMMANDS.size(); i++) {
            machine.apply(i + 1, CommandCodec.encode(COMMANDS.get(i)));
        }
    }

    private ControllerDatabase database(String voter) {
        return ControllerDatabase.open(directory.resolve(voter));
    }
}
