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
 * Runs randomly generated scenarios on RocketMQ 5.5.0 and on Waystation, and compares their
 * transcripts (the recorded deliveries and admin API results). The transcripts are written to
 * {@code target/differential}. {@code -Dseeds=n} sets the number of random seeds, and {@code
 * -DfirstSeed=n} sets the first seed.
 */
@Tag("full")
@Tag("interop")
final class DifferentialTest {
    /**
     * The number of scenarios that run concurrently. It can be high because they mostly wait for
     * client timers.
     */
    private static final int CONCURRENT_SEEDS = 25;

    /**
     * The number of attempts per scenario on RocketMQ, which can time out while it warms up.
     * Waystation gets one attempt.
     */
    private static final int REFERENCE_ATTEMPTS = 3;

    /**
     * The delay between scenario starts. A burst on cold JVMs would exceed the client's one-second
     * timeout for lock requests.
     */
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
        var actual = runAll(ServerKind.WAYSTATION, scenarios, 1);
        var reference = runAll(ServerKind.ROCKETMQ, scenarios, REFERENCE_ATTEMPTS);
        return scenarios.stream()
                .map(scenario ->
                        DynamicTest.dynamicTest(
                                scenario.toString(),
                                () ->
                                        compare(
                                                scenario,
                                                reference.get(scenario).get(),
                                                actual.get(scenario).get())));
    }

    private static void compare(
            Scenario scenario, ScenarioRun.Result reference, ScenarioRun.Result actual) {
        assertTrue(actual.isComplete(), actual.transcript().getLast());
        KnownDifferences.assertNoOthers(scenario, reference.transcript(), actual.transcript());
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
