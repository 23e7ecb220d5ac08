package io.waystation.management.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.resilience.RepairPlan.Step;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

final class RepairLoopTest {
    private static final long LONG_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final String UNREACHABLE = "Unreachable nodes: n3.";
    private static final Step RAISE = new Step("g1", "minInSync", "1", "2");
    private static final RepairPlan DONE = plan("");
    private static final RepairPlan PENDING = plan("", RAISE);
    private static final RepairPlan BLOCKED = plan(UNREACHABLE, RAISE);

    @Test
    void continuesAfterAnUnreachableNodeAndAnElection() {
        assertSame(
                DONE,
                run(
                        LONG_NS,
                        List.of(
                                () -> BLOCKED,
                                () -> PENDING,
                                () -> BLOCKED,
                                failing(Reason.FAILED),
                                () -> DONE)));
    }

    @Test
    void leavesAnOutageAtTheTimeoutToTheNextRequest() {
        assertSame(PENDING, run(SHORT_NS, List.of(() -> PENDING, () -> BLOCKED)));
        assertSame(PENDING, run(SHORT_NS, List.of(() -> PENDING, failing(Reason.FAILED))));
    }

    @Test
    void failsIfANodeIsUnreachableForTheWholeRequest() {
        for (RepairPlan blocked : List.of(BLOCKED, plan(UNREACHABLE))) {
            ManagementException failure = failure(SHORT_NS, List.of(() -> blocked));
            assertEquals(Reason.CONFLICT, failure.reason());
            assertEquals(UNREACHABLE, failure.getMessage());
        }
    }

    @Test
    void failsIfThereIsNoLeaderForTheWholeRequest() {
        assertEquals(Reason.FAILED, failure(SHORT_NS, List.of(failing(Reason.FAILED))).reason());
    }

    @Test
    void doesNotRetryARejectedChange() {
        assertEquals(
                Reason.INVALID,
                failure(LONG_NS, List.of(() -> PENDING, failing(Reason.INVALID), () -> DONE))
                        .reason());
    }

    private static ManagementException failure(long timeoutNs, List<Supplier<RepairPlan>> results) {
        return assertThrows(ManagementException.class, () -> run(timeoutNs, results));
    }

    /**
     * Runs the repair loop with stubbed results, one per iteration. The last result is repeated
     * indefinitely.
     */
    private static RepairPlan run(long timeoutNs, List<Supplier<RepairPlan>> results) {
        Deque<Supplier<RepairPlan>> next = new ArrayDeque<>(results);
        return RepairLoop.run(
                () -> (next.size() > 1 ? next.remove() : next.element()).get(), timeoutNs);
    }

    private static Supplier<RepairPlan> failing(Reason reason) {
        return () -> {
            throw new ManagementException(reason, "planned failure");
        };
    }

    private static RepairPlan plan(String obstacle, Step... steps) {
        return new RepairPlan(
                List.of(steps),
                false,
                obstacle,
                new ResilienceReport(true, true, true, 3, List.of(), List.of()));
    }
}
