package io.waystation.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

class OutageTest {

    private static final long MS = 1_000_000;

    @Test
    void endsWithFirstSendStartedAfterTheFault() {
        List<Send> sends =
                List.of(
                        send("g1", 90, 130),
                        send("g1", 110, 900),
                        send("g1", 200, 700),
                        send("g2", 120, 150));
        assertEquals(600, Outage.msToNextAcknowledged(sends, Set.of("g1"), 100 * MS, 105 * MS));
        assertEquals(50, Outage.msToNextAcknowledged(sends, Set.of("g2"), 100 * MS, 105 * MS));
        assertEquals(
                600,
                Outage.msToNextAcknowledged(sends, Set.of("g1", "g2"), 100 * MS, 105 * MS),
                "the group where it took longest");
        assertEquals(
                -1, Outage.msToNextAcknowledged(sends, Set.of("g1", "g3"), 100 * MS, 105 * MS));
    }

    @Test
    void findsLongestGapInUnsortedTimes() {
        assertEquals(70, Outage.longestGapMs(LongStream.of(100 * MS, 10 * MS, 30 * MS)));
        assertEquals(0, Outage.longestGapMs(LongStream.of(5)));
        assertEquals(0, Outage.longestGapMs(LongStream.of()));
    }

    @Test
    void parsesLabelFromBody() {
        MessageLabel label = new MessageLabel("ordered3", 4711);
        assertEquals(label, MessageLabel.ofBody(label.body(256)));
        assertEquals(256, label.body(256).length());
        assertThrows(IllegalArgumentException.class, () -> MessageLabel.ofBody("xxxx"));
    }

    private static Send send(String group, long startMs, long endMs) {
        return Send.started(new MessageLabel("p", startMs), startMs * MS)
                .acknowledged(new MessageLocation(group, 0, startMs), false, endMs * MS);
    }
}
