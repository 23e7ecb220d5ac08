package io.waystation.jms.link;

import java.util.concurrent.TimeUnit;

/**
 * Detects that an application makes a call so often that waiting for its commit slows it down. Any
 * other application keeps waiting, which is the stronger guarantee. Thread-safe.
 */
public final class Burst {
    private static final int CALLS = 32;

    /** Long enough for a commit in another region, where waiting costs the most. */
    private static final long GAP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private long lastNs = System.nanoTime();
    private int calls;

    /** Counts a call, and returns whether it ends a long enough series. */
    public boolean count() {
        return count(System.nanoTime());
    }

    synchronized boolean count(long nowNs) {
        calls = nowNs - lastNs > GAP_NS_MAX ? 1 : Math.min(calls + 1, CALLS);
        lastNs = nowNs;
        return calls == CALLS;
    }
}
