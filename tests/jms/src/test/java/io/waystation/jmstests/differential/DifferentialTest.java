package io.waystation.jmstests.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.jmstests.differential.Comparison.Mismatch;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * A generated program must see on Waystation what it sees on ActiveMQ Classic, except for the
 * {@link KnownDifferences}. {@code -Ddifferential.first} and {@code -Ddifferential.seeds} select
 * the seeds.
 */
@Tag("jms")
class DifferentialTest {
    private static final int FIRST = Integer.getInteger("differential.first", 1);
    private static final int SEEDS =
            Integer.getInteger(
                    "differential.seeds", Boolean.getBoolean("waystation.full") ? 500 : 4);

    /** A program mostly waits for a broker. */
    private static final int THREADS = 12;

    private static Brokers brokers;

    @BeforeAll
    static void startBrokers() throws Exception {
        brokers = new Brokers();
    }

    @AfterAll
    static void stopBrokers() {
        brokers.close();
    }

    @Test
    void openWireProgramsDifferOnlyAsListed() throws Exception {
        compareSeeds(Protocol.OPENWIRE);
    }

    @Test
    void amqpProgramsDifferOnlyAsListed() throws Exception {
        compareSeeds(Protocol.AMQP);
    }

    @Test
    void stompProgramsDifferOnlyAsListed() throws Exception {
        compareSeeds(Protocol.STOMP);
    }

    @Test
    void eachListedDifferenceExists() throws Exception {
        List<Callable<String>> checks = new ArrayList<>();
        for (Difference difference : KnownDifferences.ALL) {
            for (Protocol protocol : difference.row().protocols()) {
                Program program =
                        new Program(protocol, "example" + KnownDifferences.ALL.indexOf(difference));
                difference.example().accept(program);
                checks.add(() -> checkExample(program, difference));
            }
        }
        assertAllPass(checks);
    }

    private static String checkExample(Program program, Difference difference) throws Exception {
        Comparison comparison = Comparison.of(program, brokers);
        List<Mismatch> all = comparison.mismatches();
        List<Mismatch> unlisted =
                all.stream()
                        .filter(each -> !KnownDifferences.allow(each) && !difference.explains(each))
                        .toList();
        return unlisted.isEmpty() && all.stream().anyMatch(difference::explains)
                ? ""
                : report(comparison, unlisted) + " for: " + difference.row().situation();
    }

    private static void compareSeeds(Protocol protocol) throws Exception {
        assertAllPass(
                IntStream.range(FIRST, FIRST + SEEDS)
                        .<Callable<String>>mapToObj(
                                seed -> () -> check(Program.generate(protocol, seed)))
                        .toList());
    }

    private static String check(Program program) throws Exception {
        Comparison comparison = Comparison.of(program, brokers);
        List<Mismatch> unlisted =
                comparison.mismatches().stream()
                        .filter(mismatch -> !KnownDifferences.allow(mismatch))
                        .toList();
        if (!unlisted.isEmpty()) {
            return report(comparison, unlisted);
        }
        System.out.println(program.name + " differs only as listed");
        return "";
    }

    /** Prints the traces, and returns the first mismatch. */
    private static String report(Comparison comparison, List<Mismatch> mismatches) {
        System.out.println(comparison.describe(mismatches));
        return comparison.program().name + " " + mismatches.stream().limit(1).toList();
    }

    /** Runs checks that each return their failure, or an empty string. */
    private static void assertAllPass(List<Callable<String>> checks) throws Exception {
        List<String> failures = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            for (Future<String> check : threads.invokeAll(checks)) {
                failures.add(check.get());
            }
        }
        failures.removeIf(String::isEmpty);
        assertEquals(List.of(), failures, "The output has each program with both traces");
    }
}
