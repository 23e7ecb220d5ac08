package io.waystation.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs seeded scenarios on RocketMQ 5.5.0 and on Waystation, and compares their transcripts, which
 * it also writes to {@code target/differential}. {@code -Dseeds=n} sets the count and {@code
 * -DfirstSeed=n} the start.
 */
@Tag("full")
@Tag("interop")
final class DifferentialTest {
    /** Scenarios mostly wait for the clients' timers. */
    private static final int CONCURRENT_SEEDS = 25;

    /** RocketMQ can time out while it warms up. Waystation gets one attempt. */
    private static final int REFERENCE_ATTEMPTS = 3;

    /** Spares cold JVMs a burst: the client's lock requests time out after one second. */
    private static final int START_INTERVAL_MS = 1_000;

    @BeforeAll
    static void configureClients() {
        System.setProperty("rocketmq.client.rebalance.waitInterval", "5000");
        System.setProperty("com.rocketmq.remoting.client.connect.timeout", "30000");
        System.setProperty("com.rocketmq.remoting.client.closeSocketIfTimeout", "false");
    }

    @TestFactory
    Stream<DynamicTest> behavesLikeRocketMq() throws Exception {
        int first = Integer.getInteger("firstSeed", 0);
        List<Scenario> scenarios =
                IntStream.range(first, first + Integer.getInteger("seeds", 200))
                        .mapToObj(Scenario::of)
                        .toList();
        var own = runAll(ServerKind.WAYSTATION, scenarios, 1);
        var reference = runAll(ServerKind.ROCKETMQ, scenarios, REFERENCE_ATTEMPTS);
        return scenarios.stream()
                .map(
                        scenario ->
                                DynamicTest.dynamicTest(
                                        scenario.toString(),
                                        () ->
                                                compare(
                                                        scenario,
                                                        reference.get(scenario).get(),
                                                        own.get(scenario).get())));
    }

    private static void compare(
            Scenario scenario, ScenarioRun.Result reference, ScenarioRun.Result own) {
        assertTrue(own.isComplete(), own.transcript().getLast());
        KnownDifferences.assertNoOthers(scenario, reference.transcript(), own.transcript());
    }

    private static Map<Scenario, Future<ScenarioRun.Result>> runAll(
            ServerKind kind, List<Scenario> scenarios, int attempts) throws Exception {
        Map<Scenario, Future<ScenarioRun.Result>> results = new HashMap<>();
        String product = kind.name().toLowerCase(Locale.ROOT);
        try (Deployment deployment = new Deployment(kind, 3);
                var runs = Executors.newScheduledThreadPool(CONCURRENT_SEEDS)) {
            for (Scenario scenario : scenarios) {
                long delayMs =
                        (long) Math.min(results.size(), CONCURRENT_SEEDS) * START_INTERVAL_MS;
                results.put(
                        scenario,
                        runs.schedule(
                                () -> run(deployment, product, scenario, attempts),
                                delayMs,
                                TimeUnit.MILLISECONDS));
            }
        }
        return results;
    }

    private static ScenarioRun.Result run(
            Deployment deployment, String product, Scenario scenario, int attempts)
            throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "differential"));
        for (int attempt = 1; ; attempt++) {
            ScenarioRun.Result result = new ScenarioRun(deployment, scenario, attempt).run();
            Files.write(
                    directory.resolve(scenario.seed() + "-" + product + "-" + attempt + ".txt"),
                    result.transcript());
            if (result.isComplete()
                    || attempt == attempts
                    || KnownDifferences.endsInLostReset(scenario, result.transcript())) {
                return result;
            }
        }
    }
}
