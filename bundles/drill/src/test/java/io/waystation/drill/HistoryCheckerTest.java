package io.waystation.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Each violation is planted in a good history and seen. */
class HistoryCheckerTest {

    private static final String PRODUCER = "p";

    private final List<Send> sends = new ArrayList<>();
    private final List<Seen> received = new ArrayList<>();
    private final List<Seen> stored = new ArrayList<>();

    /** Ten messages in one queue, all acknowledged, there and received. */
    HistoryCheckerTest() {
        for (int i = 0; i < 10; i++) {
            acknowledged(i, i, false);
            stored.add(seen(i, i));
            received.add(seen(i, i));
        }
    }

    @Test
    void aGoodHistoryIsGood() {
        Verdict verdict = check();
        assertEquals(Map.of(), verdict.violations());
        assertTrue(verdict.isGood(Set.of()));
        assertEquals(10, verdict.acknowledged());
        assertEquals(0, verdict.storedAgain());
    }

    @Test
    void aRetainedCopyOfAStoredMessageIsNoDuplicateAndNoDelivery() {
        received.remove(3);
        Verdict verdict =
                HistoryChecker.check(sends, received, stored, Set.of(PRODUCER), Set.of(seen(3, 3)));
        assertEquals(Set.of(Violation.NEVER_RECEIVED), verdict.violations().keySet());
    }

    @Test
    void whatWasReceivedTwiceIsNoViolation() {
        received.add(seen(3, 3));
        assertEquals(Map.of(), check().violations());
    }

    @Test
    void whatIsNotKnownMayBeThereOrNot() {
        sends.add(Send.begun(label(10), 1));
        sends.add(Send.begun(label(11), 1).failed(true, 2));
        stored.add(seen(11, 10));
        Verdict verdict = check();
        assertEquals(Map.of(), verdict.violations());
        assertEquals(2, verdict.unknown());
    }

    @Test
    void aLostMessageIsSeen() {
        stored.remove(9);
        received.remove(9);
        Verdict verdict = check();
        assertEquals(1, verdict.count(Violation.LOST));
        assertFalse(verdict.isGood(Set.of()));
        assertFalse(verdict.isGood(Set.of(Violation.LOST)), "nor received");
        assertTrue(verdict.isGood(Set.of(Violation.LOST, Violation.NEVER_RECEIVED)));
    }

    @Test
    void anOtherPlaceThanAcknowledgedIsSeen() {
        stored.set(9, seen(9, 12));
        received.set(9, seen(9, 12));
        assertEquals(Set.of(Violation.ELSEWHERE), check().violations().keySet());
    }

    @Test
    void aSecondCopyIsSeen() {
        stored.add(seen(4, 10));
        assertEquals(Set.of(Violation.STORED_TWICE), check().violations().keySet());
    }

    @Test
    void aSecondCopyOfWhatWasSentAgainIsCounted() {
        acknowledged(10, 11, true);
        stored.add(seen(10, 10));
        stored.add(seen(10, 11));
        received.add(seen(10, 11));
        Verdict verdict = check();
        assertEquals(Map.of(), verdict.violations());
        assertEquals(1, verdict.storedAgain());
    }

    @Test
    void whatNobodySentIsSeen() {
        stored.add(seen(77, 10));
        assertEquals(Set.of(Violation.NEVER_SENT), check().violations().keySet());
    }

    @Test
    void wrongOrderIsSeenOnlyWhereThereIsOne() {
        // The eleventh message stands before the first.
        acknowledged(10, -1, false);
        stored.add(seen(10, -1));
        received.add(seen(10, -1));
        assertEquals(Set.of(Violation.OUT_OF_ORDER), check().violations().keySet());
        assertEquals(
                Map.of(),
                HistoryChecker.check(sends, received, stored, Set.of("other")).violations());
    }

    @Test
    void aPlaceThatIsGivenToAnotherAfterItWasReadIsSeen() {
        sends.add(Send.begun(label(10), 1));
        received.add(seen(10, 5));
        assertEquals(Set.of(Violation.READ_DIFFERENTLY), check().violations().keySet());
    }

    @Test
    void whatWasNeverReceivedIsSeen() {
        received.remove(0);
        assertEquals(Set.of(Violation.NEVER_RECEIVED), check().violations().keySet());
    }

    private Verdict check() {
        return HistoryChecker.check(sends, received, stored, Set.of(PRODUCER));
    }

    private void acknowledged(int sequence, long offset, boolean resent) {
        sends.add(Send.begun(label(sequence), 1).acknowledged(place(offset), resent, 2));
    }

    private static Seen seen(int sequence, long offset) {
        return new Seen(label(sequence), place(offset), 3);
    }

    private static Label label(int sequence) {
        return new Label(PRODUCER, sequence);
    }

    private static Place place(long offset) {
        return new Place("g1", 0, offset);
    }
}
