package io.waystation.management.cluster.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.cluster.stop.StopTurns.Turn;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tests three nodes that ask for their turn to stop, in virtual time. */
final class StopTurnsTest {
    private long nowNs;
    private final List<StopTurns> nodes =
            new ArrayList<>(Stream.generate(() -> new StopTurns(() -> nowNs)).limit(3).toList());

    @Test
    void aNeededNodeWaitsUntilTheOthersAreBack() {
        assertEquals(Turn.SETTLING, request(2, () -> true));
        for (int i = 0; i < 100; i++) {
            pass(5);
            assertEquals(Turn.NEEDED, request(2, () -> true));
        }
        assertEquals(Turn.GRANTED, request(2, () -> false));
    }

    @Test
    void onlyOneOfTwoNodesStopsEvenIfItAsksDuringTheOthersCheck() {
        settle(1, 2);
        assertEquals(
                Turn.GRANTED,
                request(
                        1,
                        () -> {
                            assertEquals(Turn.TAKEN, request(2, () -> false));
                            return false;
                        }));
        assertEquals(Turn.TAKEN, request(2, () -> false));
    }

    @Test
    void aTurnThatIsNotUsedExpires() {
        settle(1, 2);
        assertEquals(Turn.GRANTED, request(1, () -> false));
        pass(10);
        assertEquals(Turn.TAKEN, request(2, () -> false));
        pass(11);
        assertEquals(Turn.GRANTED, request(2, () -> false));
    }

    @Test
    void allStopIfAllWantToEvenAfterTheFirstIsGone() {
        settle(0, 1, 2, 0, 1);
        for (int node = 0; node < 3; node++) {
            assertEquals(Turn.GRANTED, request(node, () -> true));
            nodes.set(node, new StopTurns(() -> nowNs));
        }
    }

    private void settle(int... waiting) {
        for (int node : waiting) {
            assertEquals(Turn.SETTLING, request(node, () -> false));
        }
        pass(5);
    }

    private Turn request(int node, Supplier<Boolean> isNeeded) {
        StopTurns self = nodes.get(node);
        return self.request(
                () ->
                        nodes.stream()
                                .filter(other -> !other.equals(self))
                                .map(StopTurns::intent)
                                .toList(),
                isNeeded::get);
    }

    private void pass(int seconds) {
        nowNs += TimeUnit.SECONDS.toNanos(seconds);
    }
}
