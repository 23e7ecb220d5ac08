package io.waystation.launcher.disk;

import io.waystation.internal.file.DurableFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Reserves disk space in a placeholder file, and deletes the file when the disk is full. The
 * operator needs that space to recover, because signing in, shortening retention and trimming a log
 * all require disk writes before any space is freed.
 *
 * <p>The file is smaller than the minimum free space at which brokers accept writes, so new
 * messages cannot use up the released space.
 */
public final class EmergencyReserve implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmergencyReserve.class);
    private static final long BYTES_MAX = 64L << 20;
    private static final int DISK_DIVISOR = 40;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final long PLENTY_BYTES = 2L << 30;

    /**
     * Delay before the file is created, so that writing it does not compete with startup or refill
     * a disk that has just recovered.
     */
    private static final long CREATION_DELAY_NS = TimeUnit.MINUTES.toNanos(5);

    private final File directory;
    private final Path file;
    private final ScheduledExecutorService checks =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("emergency-reserve").factory());
    private long createAtNs;

    private EmergencyReserve(Path data) {
        directory = data.toFile();
        file = data.resolve("emergency-reserve");
        createAtNs =
                System.nanoTime()
                        + (directory.getUsableSpace() < PLENTY_BYTES ? 0 : CREATION_DELAY_NS);
    }

    /**
     * Checks the free disk space and creates or deletes the placeholder file as needed. The check
     * runs now, and then every second on a daemon thread until the result is closed.
     */
    public static EmergencyReserve maintain(Path data) {
        EmergencyReserve reserve = new EmergencyReserve(data);
        reserve.poll();
        Future<?> _ = reserve.checks.scheduleWithFixedDelay(reserve::poll, 1, 1, TimeUnit.SECONDS);
        return reserve;
    }

    /** Ends the checks without waiting for a running one. The file stays. */
    @Override
    public void close() {
        checks.shutdown();
    }

    private void poll() {
        long total = directory.getTotalSpace();
        long usable = directory.getUsableSpace();
        long bytes = Math.min(total / DISK_DIVISOR, BYTES_MAX);
        boolean hasRoom = usable > Math.min(total / 10, PLENTY_BYTES);
        try {
            if (usable < bytes / 4) {
                release();
            } else if (hasRoom && System.nanoTime() - createAtNs >= 0 && Files.notExists(file)) {
                createAtNs = System.nanoTime() + CREATION_DELAY_NS;
                DurableFiles.replace(
                        file, channel -> fill(Channels.newOutputStream(channel), bytes));
            }
        } catch (IOException e) {
            LOG.warn("Failed to update {}: {}", file, e.toString());
        }
    }

    private void release() throws IOException {
        createAtNs = System.nanoTime() + CREATION_DELAY_NS;
        if (Files.deleteIfExists(file)) {
            LOG.warn("The disk is full: deleted {}. Free space or shorten retention now", file);
        }
    }

    /** Writes random bytes, because zeros take no space on a file system that compresses. */
    private static void fill(OutputStream out, long bytes) throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        for (long written = 0; written < bytes; written += chunk.length) {
            ThreadLocalRandom.current().nextBytes(chunk);
            out.write(chunk);
        }
    }
}
