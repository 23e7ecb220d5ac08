package io.waystation.broker.remoting.resend;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * A Bloom filter of the latest two to four million sends, which spares a new send the search of the
 * key index. It takes 16 MiB. Thread-safe.
 */
final class RecentKeys {
    private static final int WORDS = 1 << 20;
    private static final int KEYS_MAX = 2 << 20;

    /** A send that was added before a generation closed can be stored somewhat later. */
    private static final long STORE_DELAY_MS = 60_000;

    private final LongSupplier nowMs;
    private final int keysMax;
    private volatile State state;

    private record Generation(AtomicLongArray words, AtomicInteger keys, long startMs) {
        Generation(int words, long startMs) {
            this(new AtomicLongArray(words), new AtomicInteger(), startMs);
        }
    }

    private record State(Generation current, Generation previous) {}

    /**
     * Creates an empty filter.
     *
     * @param startMs the store time up to which messages were stored without being added
     */
    RecentKeys(long startMs, LongSupplier nowMs) {
        this(startMs, nowMs, KEYS_MAX);
    }

    RecentKeys(long startMs, LongSupplier nowMs, int keysMax) {
        this.nowMs = nowMs;
        this.keysMax = keysMax;
        state = new State(new Generation(WORDS, startMs), new Generation(1, startMs));
    }

    /**
     * Adds a key, and returns the latest store time at which an earlier message can have it: {@code
     * Long.MAX_VALUE} if it may have been added before.
     */
    long add(long key) {
        State now = state;
        long mixed = mix(key);
        long bits = bits(mixed);
        AtomicLongArray words = now.current.words;
        AtomicLongArray older = now.previous.words;
        int index = (int) (mixed >>> 40);
        long before =
                words.getAndAccumulate(index & (WORDS - 1), bits, (word, more) -> word | more);
        if (now.current.keys.incrementAndGet() == keysMax) {
            state =
                    new State(
                            new Generation(WORDS, nowMs.getAsLong() + STORE_DELAY_MS), now.current);
        }
        boolean isKnown =
                (before & bits) == bits || (older.get(index & (older.length() - 1)) & bits) == bits;
        return isKnown ? Long.MAX_VALUE : now.previous.startMs;
    }

    private static long mix(long key) {
        long mixed = (key ^ (key >>> 32)) * 0x9E3779B97F4A7C15L;
        return (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
    }

    private static long bits(long mixed) {
        long bits = 0;
        for (int shift = 4; shift < 40; shift += 6) {
            bits |= 1L << (mixed >>> shift);
        }
        return bits;
    }
}
