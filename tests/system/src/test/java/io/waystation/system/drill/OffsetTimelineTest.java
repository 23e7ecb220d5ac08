package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.client.QueueRef;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/**
 * Tests how far {@link OffsetTimeline} allows a committed consumer offset to move backwards. Times
 * are in seconds, and the commit interval is 5 s.
 */
final class OffsetTimelineTest {
    private static final QueueRef QUEUE = new QueueRef("T", "b", 0);

    private final OffsetTimeline timeline = new OffsetTimeline();

    @Test
    void acceptsOffsetsThatGrow() {
        at(1, 10);
        killedAt(2);
        at(3, 10);
        at(4, 20);
        assertViolations(0);
    }

    @Test
    void acceptsTheLossOfTheLastInterval() {
        at(1, 10);
        at(7, 20);
        killedAt(10);
        at(12, 10);
        assertViolations(0);
    }

    @Test
    void findsTheLossOfMoreThanTheLastInterval() {
        at(1, 10);
        at(4, 20);
        killedAt(10);
        at(12, 10);
        assertViolations(1);
    }

    @Test
    void acceptsACommitThatWasOvertakenForAnInterval() {
        at(1, 10);
        at(2, 9);
        at(3, 10);
        at(9, 10);
        assertViolations(0);
    }

    @Test
    void acceptsACommitThatWasOvertakenDuringASlowResponse() {
        timeline.sample(QUEUE, nanos(1), nanos(9), 10);
        at(10, 9);
        at(11, 10);
        assertViolations(0);
    }

    @Test
    void findsAnOffsetThatGoesBackWithoutAKill() {
        at(1, 10);
        at(2, 9);
        at(7, 9);
        assertViolations(1);
    }

    @Test
    void findsAnOffsetThatGoesBackLongAfterTheKill() {
        at(1, 10);
        killedAt(10);
        at(11, 20);
        at(17, 10);
        assertViolations(1);
    }

    @Test
    void findsALossInOneOfSeveralQueues() {
        QueueRef other = new QueueRef("T", "b", 1);
        at(1, 10);
        timeline.sample(other, nanos(1), nanos(1), 5);
        killedAt(10);
        at(11, 10);
        timeline.sample(other, nanos(11), nanos(11), 4);
        assertViolations(1);
    }

    private void at(int second, long offset) {
        timeline.sample(QUEUE, nanos(second), nanos(second), offset);
    }

    private void killedAt(int second) {
        timeline.killed(nanos(second), nanos(second));
    }

    private void assertViolations(int count) {
        List<String> violations = timeline.check(Duration.ofSeconds(5));
        assertEquals(count, violations.size(), violations::toString);
    }

    private static long nanos(int second) {
        return Duration.ofSeconds(second).toNanos();
    }
}
