package io.waystation.broker.group.format;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.stream.IntStream;

final class SubscriptionTest {
    @Test
    void numberedNamesRarelyShareAHash() {
        long hashes =
                IntStream.range(0, 90_000)
                        .map(i -> new Subscription("T" + i / 300, "g" + i % 300).hashCode())
                        .distinct()
                        .count();
        assertTrue(hashes > 89_000, hashes + " hashes");
    }
}
