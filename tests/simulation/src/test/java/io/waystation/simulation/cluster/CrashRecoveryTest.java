package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Tests replicas that restart from the on-disk state left by a crash. */
@Execution(ExecutionMode.CONCURRENT)
class CrashRecoveryTest {
    private static final String TOPIC = "T";
    private static final NodeId N1 = ThreeBrokers.NODES.get(0);
    private static final NodeId N2 = ThreeBrokers.NODES.get(1);
    private static final NodeId N3 = ThreeBrokers.NODES.get(2);

    @Test
    void aCleanStopDoesNotHideACrashFromTheController(@TempDir Path directory) throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            brokers.awaitSettled();
            brokers.kill(N2);
            brokers.startPartitioned(N2);
            brokers.stop(N2);
            assertTrue(mayLackTail(restart(brokers, N2)));

            brokers.stop(N2);
            assertFalse(mayLackTail(restart(brokers, N2)), "the crash has been reported");
        }
    }

    /** Starts a node and returns the identity that it reports to the controller. */
    private static ReplicaIdentity restart(ThreeBrokers brokers, NodeId node) {
        brokers.awaitSettled();
        brokers.start(node);
        brokers.awaitInSync();
        return Objects.requireNonNull(brokers.controller().group().registrations().get(node))
                .report()
                .identity();
    }

    /**
     * Returns whether the controller would suspect that the replica has lost its most recent,
     * unflushed log entries. Assumes that the replica was running with {@code flush=async} when the
     * controller last saw it, and that its machine has rebooted since.
     */
    private static boolean mayLackTail(ReplicaIdentity current) {
        return current.mayLackTail(
                new ReplicaIdentity(
                        current.replicaId(), current.diskId(), "earlier boot", true, false));
    }

    @Test
    void aReplicaWithSegmentsAheadOfItsStateWinsAnUncleanElection(@TempDir Path directory)
            throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            GroupOperator operator = new GroupOperator(brokers);
            Path state = brokers.directory(N2).resolve("state");
            Path olderState = Files.createDirectory(directory.resolve("older-state"));
            Map<Long, String> expected = operator.send(TOPIC, "in state", 2);
            brokers.awaitEqual();
            brokers.stop(N2);
            copyFiles(state, olderState);
            restart(brokers, N2);
            expected.putAll(operator.send(TOPIC, "in segments", 2));
            brokers.awaitEqual();
            brokers.kill(N2);
            // Restore the older copy of the state directory. This simulates a crash after the
            // segments were written but before the state was.
            copyFiles(olderState, state);
            operator.handOver(N3);
            brokers.kill(N1);
            brokers.kill(N3);

            brokers.start(N2);
            operator.electUnclean(N2);

            operator.assertStored(N2, TOPIC, expected);
        }
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
