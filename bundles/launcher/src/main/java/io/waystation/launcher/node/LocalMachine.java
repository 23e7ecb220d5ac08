package io.waystation.launcher.node;

import io.waystation.launcherapi.Machine;

import java.io.IOException;
import java.nio.file.FileStore;

/** The machine on which this process runs. Thread-safe. */
public final class LocalMachine implements Machine {
    /** The minimum that OWASP's password storage guidance recommends for PBKDF2-HMAC-SHA-256. */
    private static final int PASSWORD_ROUNDS = 600_000;

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public long monotonicNs() {
        return System.nanoTime();
    }

    @Override
    public long usedBytes(FileStore disk) throws IOException {
        return disk.getTotalSpace() - disk.getUnallocatedSpace();
    }

    @Override
    public int passwordRounds() {
        return PASSWORD_ROUNDS;
    }
}
