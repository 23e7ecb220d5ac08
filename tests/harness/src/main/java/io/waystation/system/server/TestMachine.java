package io.waystation.system.server;

import io.waystation.launcherapi.Machine;

import java.io.IOException;
import java.nio.file.FileStore;
import java.time.Duration;

/**
 * The machine of a node in the test's JVM. Its disk looks nearly empty whatever else fills it, and
 * it hashes passwords quickly.
 *
 * @param wallOffset how far its wall clock is ahead
 * @param monotonicOffset how far its monotonic clock is ahead
 */
public record TestMachine(Duration wallOffset, Duration monotonicOffset) implements Machine {
    private static final long USED_BYTES_MAX = 1L << 30;

    /** Without the optimizing compiler, the real number of rounds takes seconds. */
    private static final int PASSWORD_ROUNDS = 1_000;

    @Override
    public long wallMs() {
        return System.currentTimeMillis() + wallOffset.toMillis();
    }

    @Override
    public long monotonicNs() {
        return System.nanoTime() + monotonicOffset.toNanos();
    }

    @Override
    public long usedBytes(FileStore disk) throws IOException {
        return Math.min(USED_BYTES_MAX, disk.getTotalSpace() - disk.getUnallocatedSpace());
    }

    @Override
    public int passwordRounds() {
        return PASSWORD_ROUNDS;
    }
}
