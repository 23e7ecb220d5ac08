package io.waystation.drill.cluster;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Simulates network latency by delivering each chunk of an input stream a fixed time after the
 * chunk arrived. Only one thread may read the delayed chunks.
 */
final class DelayLine implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int CHUNKS_IN_FLIGHT_MAX = 512;

    private final InputStream in;
    private final Duration latency;
    private final byte[] buffer = new byte[CHUNK_BYTES];
    private final BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(CHUNKS_IN_FLIGHT_MAX);
    private final @Nullable Thread reader;

    /** A delayed chunk, whose {@code await} blocks until the chunk is due. */
    private interface Chunk {
        byte[] await() throws IOException, InterruptedException;
    }

    DelayLine(InputStream in, Duration latency) {
        this.in = in;
        this.latency = latency;
        reader = latency.isZero() ? null : Thread.ofVirtual().name("relay").start(this::readAhead);
    }

    /** Returns the next chunk, which is empty at the end of the stream. */
    byte[] next() throws IOException {
        try {
            return reader == null ? read() : inFlight.take().await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    private byte[] read() throws IOException {
        return Arrays.copyOf(buffer, Math.max(0, in.read(buffer)));
    }

    private void readAhead() {
        try {
            boolean hasMore = true;
            while (hasMore) {
                hasMore = enqueue();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean enqueue() throws InterruptedException {
        try {
            byte[] bytes = read();
            long dueNs = System.nanoTime() + latency.toNanos();
            inFlight.put(() -> {
                TimeUnit.NANOSECONDS.sleep(dueNs - System.nanoTime());
                return bytes;
            });
            return bytes.length > 0;
        } catch (IOException e) {
            inFlight.put(() -> {
                throw e;
            });
            return false;
        }
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.interrupt();
        }
    }
}
