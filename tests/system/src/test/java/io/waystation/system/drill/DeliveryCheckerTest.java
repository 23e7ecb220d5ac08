package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.QueueRef;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Injects each kind of violation into a valid history and checks that {@link DeliveryChecker}
 * reports it.
 */
final class DeliveryCheckerTest {
    private static final QueueRef QUEUE = new QueueRef("T", "b", 0);
    private static final QueueRef OTHER = new QueueRef("T", "b", 1);

    /**
     * Ten acknowledged messages of one producer in one queue. The stored messages also include an
     * unacknowledged eleventh.
     */
    private final List<Acknowledged> acknowledged =
            IntStream.range(0, 10)
                    .mapToObj(i -> new Acknowledged("p", i, "id" + i, QUEUE, i))
                    .collect(Collectors.toCollection(ArrayList::new));

    private final List<Stored> stored =
            Stream.concat(
                            acknowledged.stream().map(DeliveryCheckerTest::asStored),
                            Stream.of(new Stored("p-10", "id10", QUEUE, 10, true)))
                    .collect(Collectors.toCollection(ArrayList::new));

    private final Set<String> sent =
            IntStream.range(0, 12).mapToObj(i -> "p-" + i).collect(Collectors.toSet());

    @Test
    void acceptsAValidHistory() {
        assertEquals(List.of(), check());
    }

    @Test
    void findsALostMessage() {
        stored.removeIf(message -> message.key().equals("p-9"));
        assertFound("lost: ");
    }

    @Test
    void findsALostLastMessage() {
        acknowledged.add(new Acknowledged("p", 11, "id11", QUEUE, 11));
        assertFound("lost: ");
    }

    @Test
    void findsADuplicateMessage() {
        stored.add(new Stored("p-3", "id3", QUEUE, 11, true));
        assertFound("stored again: ");
    }

    @Test
    void findsADuplicateUnacknowledgedMessage() {
        stored.add(new Stored("p-10", "id10", QUEUE, 11, true));
        assertFound("stored again: ");
    }

    @Test
    void findsReorderedMessages() {
        swapOffsets(4, 5);
        assertFound("out of order: ");
        assertFound("elsewhere: ");
    }

    @Test
    void findsAcknowledgementsOutOfOrder() {
        acknowledged.set(4, new Acknowledged("p", 4, "id4", QUEUE, 5));
        acknowledged.set(5, new Acknowledged("p", 5, "id5", QUEUE, 4));
        swapOffsets(4, 5);
        assertFound("out of order: ");
    }

    @Test
    void findsAMessageInAnotherQueue() {
        stored.set(9, new Stored("p-9", "id9", OTHER, 0, true));
        assertFound("elsewhere: ");
    }

    @Test
    void findsAnOffsetGap() {
        stored.set(10, new Stored("p-10", "id10", QUEUE, 11, true));
        assertFound("has offset 11 at 10");
    }

    @Test
    void findsAMessageThatNobodySent() {
        stored.add(new Stored("q-0", "id", QUEUE, 11, true));
        assertFound("never sent: ");
    }

    @Test
    void findsAChangedBody() {
        stored.set(2, new Stored("p-2", "id2", QUEUE, 2, false));
        assertFound("another body: ");
    }

    @Test
    void findsAChangedId() {
        stored.set(2, new Stored("p-2", "other", QUEUE, 2, true));
        assertFound("another id: ");
    }

    @Test
    void findsAnOffsetThatWasAcknowledgedTwice() {
        acknowledged.add(new Acknowledged("p", 10, "id10", QUEUE, 9));
        assertFound("place acknowledged twice: ");
    }

    private void swapOffsets(int one, int two) {
        Stored first = stored.get(one);
        Stored second = stored.get(two);
        stored.set(one, new Stored(second.key(), second.msgId(), QUEUE, first.offset(), true));
        stored.set(two, new Stored(first.key(), first.msgId(), QUEUE, second.offset(), true));
    }

    private void assertFound(String violation) {
        List<String> found = check();
        assertTrue(found.stream().anyMatch(it -> it.contains(violation)), found::toString);
    }

    private List<String> check() {
        return new DeliveryChecker(sent, acknowledged, Set.of("p")).check(stored);
    }

    private static Stored asStored(Acknowledged message) {
        return new Stored(message.key(), message.msgId(), message.queue(), message.offset(), true);
    }
}
