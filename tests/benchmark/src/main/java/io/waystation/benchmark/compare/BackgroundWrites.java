package io.waystation.benchmark.compare;

import io.waystation.system.server.Locations;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Detects the end of the writes that servers defer, from a counter of their written bytes. */
record BackgroundWrites(LongSupplier writtenBytes, Pause pause) {
    /** A node begins to copy a message from its journal to LMDB within this time, by default. */
    private static final Duration DEFERRAL = Duration.ofSeconds(1);

    private static final Duration WINDOW = Duration.ofMillis(250);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** Idle servers write logs and checkpoints. */
    private static final long IDLE_BYTES_PER_WINDOW = 128 << 10;

    interface Pause {
        void sleep(Duration length) throws IOException, InterruptedException;
    }

    void awaitEnd() throws IOException, InterruptedException {
        pause.sleep(DEFERRAL);
        awaitQuiet();
    }

    /** Like {@link #awaitEnd}, for servers whose writes have all begun. */
    void awaitQuiet() throws IOException, InterruptedException {
        for (long left = LIMIT.dividedBy(WINDOW); left > 0; left--) {
            long before = writtenBytes.getAsLong();
            pause.sleep(WINDOW);
            if (writtenBytes.getAsLong() - before <= IDLE_BYTES_PER_WINDOW) {
                return;
            }
        }
        throw new IllegalStateException("The servers still write a minute after their turn");
    }

    /**
     * Pauses and flushes, so that the kernel's writeback does not fall into the next turn either.
     */
    static void sleepAndFlush(Duration length) throws IOException, InterruptedException {
        Thread.sleep(length);
        ProcessBuilder sync = new ProcessBuilder("sync", "-f", Locations.servers().toString());
        if (sync.inheritIO().start().waitFor() != 0) {
            throw new IOException("Failed: " + sync.command());
        }
    }
}
