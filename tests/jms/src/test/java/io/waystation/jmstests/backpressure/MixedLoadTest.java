package io.waystation.jmstests.backpressure;

import static io.waystation.jmstests.backpressure.BackPressureFixture.KB;
import static io.waystation.jmstests.backpressure.BackPressureFixture.MB;
import static io.waystation.jmstests.backpressure.BackPressureFixture.WAIT;
import static io.waystation.system.server.NodeKind.PROCESS;

import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Tests that busy nodes lose nothing, close no connection, and keep serving a quiet client. {@code
 * -Dbackpressure.seeds} sets the number of rounds, and {@code -Dbackpressure.seed} the first seed.
 */
class MixedLoadTest {
    private static final long FIRST_SEED = Long.getLong("backpressure.seed", 1);

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + Long.getLong("backpressure.seeds", 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void fortyConnections(long seed) {
        MixedLoad.run(
                Nodes.shared(), new MixedLoad.Size(40, 6, 150, 2 * MB, 4, 12 * MB, WAIT), seed);
    }

    @Tag("full")
    @Tag("back-pressure")
    @ParameterizedTest(name = "TLS: {0}")
    @ValueSource(booleans = {false, true})
    void twoThousandConnectionsOnThreeNodes(boolean usesTls) throws Exception {
        MixedLoad.Size size =
                new MixedLoad.Size(2_000, 48, 40, 300 * KB, 16, 47 << 20, Duration.ofMinutes(8));
        try (Nodes nodes =
                new Nodes(
                        QueuePlugins.withHeap(
                                new TestCluster(PROCESS, 1, "sync", Map.of()), 512))) {
            // The clients and the nodes share the machine, and starve each other for seconds.
            nodes.plugins
                    .cluster()
                    .command("n1", "config", "set", "cluster.failureDetectionMs=10000");
            if (usesTls) {
                nodes.enforceTls();
            }
            seeds().forEach(seed -> MixedLoad.run(nodes, size, seed));
        }
    }
}
