package io.waystation.benchmark.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Workload;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

final class AlternationTest {
    private static final Duration LENGTH = Duration.ofSeconds(2);

    private final List<String> events = new ArrayList<>();
    private double machineSpeed = 1;

    /** A side on a machine that gets 10 % slower with each turn. */
    private final class Scripted implements Alternation.Contender, Workload {
        private final String name;
        private final int messages;
        private boolean hasBacklog;

        Scripted(String name, int messages) {
            this.name = name;
            this.messages = messages;
        }

        @Override
        public Workload workload() {
            return this;
        }

        @Override
        public boolean prepare(Duration length) {
            return hasBacklog && events.add("fill" + name);
        }

        @Override
        public Outcome run(Duration length) {
            events.add(name);
            machineSpeed *= 0.9;
            return new Outcome(messages, 0, 1 / machineSpeed, new Histogram(Outcome.DIGITS));
        }

        @Override
        public Turn measure(Duration length) {
            return ReportTest.turn(run(length));
        }

        @Override
        public void cleanUp() {
            events.add("empty" + name);
        }

        @Override
        public void settle() {
            events.add("settle" + name);
        }
    }

    private final Scripted a = new Scripted("A", 1_100);
    private final Alternation alternation = new Alternation(a, new Scripted("B", 1_000));

    @Test
    void swapsTheOrderAndSwitchesOnlyWhenASideIsEmptyAndSettled() throws Exception {
        alternation.measure(2, LENGTH, _ -> events.add("|"));
        assertEvents("A emptyA settleA B emptyB | B emptyB settleB A emptyA settleA |");
    }

    @Test
    void settlesAfterFillingABacklog() throws Exception {
        a.hasBacklog = true;
        alternation.measure(1, LENGTH, _ -> {});
        assertEvents("fillA settleA A emptyA settleA B emptyB settleB");
    }

    @Test
    void warmsBothSidesEquallyAndThenSettlesThem() throws Exception {
        alternation.warmUp(() -> events.size() > 4);
        assertEvents("A emptyA B emptyB A emptyA B emptyB settleA settleB");
    }

    @Test
    void seesTenPercentWhileTheMachineSlowsFivefold() throws Exception {
        List<Round> rounds = alternation.measure(8, LENGTH, _ -> {});
        Spread ratio =
                Spread.of(
                        rounds.stream()
                                .mapToDouble(
                                        round -> round.ratio(turn -> turn.outcome().perSecond())));
        assertEquals("1.11 (0.99 to 1.22)", ratio.toString());
    }

    private void assertEvents(String expected) {
        assertEquals(expected, String.join(" ", events));
    }
}
