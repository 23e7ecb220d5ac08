package io.waystation.simulation.accident;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs generated failure scenarios. The options are described in tests/modules.md. */
class RandomAccidentsTest {
    private static final int EPISODES = Integer.getInteger("accidents.episodes", 1);

    /**
     * The number of scenarios that run in parallel. A run spends most of its time waiting for
     * leases and timeouts.
     */
    private static final int THREADS = Integer.getInteger("accidents.threads", 2);

    private static final String SEEDS =
            "1-28,144,574,727,100013,100017,100025,100029,100032,100035,100060,100080,"
                    + "200016,200017,200023,200029,200032,200035,200036,200090,200141,"
                    + "300000,300001,300004";

    @TempDir private Path directory;

    /**
     * Runs the scenarios of two fixed seeds. Seed 1 rolls the master's disk back during a power
     * cut, and seed 593 restores a primary site from a backup.
     */
    @TestFactory
    Stream<DynamicTest> shortSeeds() {
        return run(generate(seeds("1,593")));
    }

    @TestFactory
    @Tag("full")
    @Tag("accidents")
    Stream<DynamicTest> selectedSeeds() {
        String written = System.getProperty("accidents.scenario");
        if (written == null) {
            return run(generate(seeds(System.getProperty("accidents.seeds", SEEDS))));
        }
        Map<String, Scenario> scenarios = new LinkedHashMap<>();
        for (String text : written.split(";", -1)) {
            scenarios.put("scenario-" + (scenarios.size() + 1), Scenario.parse(text));
        }
        return run(scenarios);
    }

    private static Map<String, Scenario> generate(LongStream seeds) {
        Map<String, Scenario> scenarios = new LinkedHashMap<>();
        seeds.forEach(
                seed -> scenarios.put("seed-" + seed, ScenarioGenerator.generate(seed, EPISODES)));
        return scenarios;
    }

    /** Parses a list of seeds and seed ranges, such as {@code 3,7,10-20}. */
    private static LongStream seeds(String list) {
        return Stream.of(list.split(",", -1))
                .map(range -> Stream.of(range.split("-", 2)).map(Long::valueOf).toList())
                .flatMapToLong(ends -> LongStream.rangeClosed(ends.getFirst(), ends.getLast()));
    }

    private Stream<DynamicTest> run(Map<String, Scenario> scenarios) {
        ScenarioRunner runner = new ScenarioRunner(directory);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        List<DynamicTest> tests =
                scenarios.entrySet().stream()
                        .map(each -> {
                            Future<?> result =
                                    threads.submit(() -> {
                                        runner.run(each.getKey(), each.getValue());
                                        return null;
                                    });
                            return DynamicTest.dynamicTest(each.getKey(), () -> join(result));
                        })
                        .toList();
        return tests.stream().onClose(threads::close);
    }

    private static void join(Future<?> result) throws Throwable {
        try {
            result.get();
        } catch (ExecutionException e) {
            throw e.getCause();
        }
    }
}
