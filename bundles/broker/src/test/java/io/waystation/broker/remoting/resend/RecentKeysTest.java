package io.waystation.broker.remoting.resend;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

final class RecentKeysTest {
    @Test
    void neverRulesOutTheTimeAtWhichAKeyWasAdded() {
        AtomicLong nowMs = new AtomicLong();
        for (int age : new int[] {1, 99, 150, 250}) {
            RecentKeys keys = new RecentKeys(nowMs.get(), nowMs::get, 100);
            long addedMs = nowMs.addAndGet(1_000_000);
            assertTrue(keys.add(-1) < addedMs);
            LongStream.range(0, age).forEach(key -> keys.add(nowMs.addAndGet(1_000_000)));
            assertTrue(keys.add(-1) >= addedMs, "after " + age + " keys");
        }
    }

    @Test
    void rulesOutNewKeys() {
        RecentKeys keys = new RecentKeys(7, () -> 8);
        long searched = LongStream.range(0, 100_000).filter(key -> keys.add(key) != 7).count();
        assertTrue(searched < 10, searched + " false positives");
    }
}
