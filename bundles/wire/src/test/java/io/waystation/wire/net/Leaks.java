package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ResourceLeakDetector;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Collects the buffer leaks that Netty's leak detector reports. */
final class Leaks {

    private static final AtomicInteger BAITS = new AtomicInteger();
    private static final long WAIT_S = 180;

    private final Queue<String> found = new ConcurrentLinkedQueue<>();

    private Leaks() {
        ByteBufUtil.setLeakListener((type, records) -> found.add(records));
    }

    /** Starts collecting leaks. The detection level must be PARANOID, or a leak could be missed. */
    static Leaks watch() {
        assertEquals(ResourceLeakDetector.Level.PARANOID, ResourceLeakDetector.getLevel());
        return new Leaks();
    }

    /**
     * Fails if a buffer has leaked since {@link #watch}. A deliberate leak proves that the detector
     * is working.
     */
    void assertNone() {
        // Give the deliberately leaked buffer a unique hint, because Netty's leak detector does not
        // report identical leak records twice.
        String bait = "left here on purpose " + BAITS.incrementAndGet() + ".";
        dropBait(bait);
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (found.stream().noneMatch(records -> records.contains(bait))) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new AssertionError("the leak detector did not report the deliberate leak");
            }
            System.gc();
            // The detector reports leaks only when a buffer is allocated.
            ByteBufAllocator.DEFAULT.directBuffer(64).release();
        }
        assertEquals(List.of(), found.stream().filter(records -> !records.contains(bait)).toList());
    }

    private static void dropBait(String hint) {
        ByteBuf bait = ByteBufAllocator.DEFAULT.directBuffer(64);
        bait.touch(hint);
    }
}
