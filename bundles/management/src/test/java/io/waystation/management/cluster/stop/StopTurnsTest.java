package io.waystation.management.cluster.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.stop.StopTurns.Intent;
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

    @Test
    void aNodeThatRespondsTooLateMayHaveTheTurn() {
        settle(2);
        for (String code : List.of("NODE_CALL_IN_DOUBT", "NODE_CALLS_BUSY")) {
            assertEquals(Turn.TAKEN, requestBeside(Intent.NONE, failed(code)));
            assertEquals(Turn.TAKEN, requestBeside(Intent.WAITING, failed(code)));
        }
    }

    @Test
    void aNodeOfAnEarlierReleaseHasNoTurn() {
        settle(2);
        assertEquals(Turn.GRANTED, requestBeside(Intent.NONE, failed("NODE_CALL_UNSUPPORTED")));
    }

    @Test
    void twoWaitingNodesAreNoShutdownWhileTheThirdIsDown() {
        settle(2);
        assertEquals(
                Turn.NEEDED,
                nodes.get(2)
                        .request(
                                () -> List.of(Intent.WAITING, failed("NODE_CALL_NOT_SENT")),
                                () -> true));
    }

    private static Intent failed(String code) {
        return Intent.after(Reason.FAILED.because(code, "The call has failed"));
    }

    private Turn requestBeside(Intent first, Intent second) {
        return nodes.get(2).request(() -> List.of(first, second), () -> false);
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
