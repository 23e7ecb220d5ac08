package io.waystation.launcherapi;

import java.io.IOException;
import java.nio.file.FileStore;

/** What a node takes from the machine on which it runs. Thread-safe. */
public interface Machine {
    /** Returns the wall-clock time in milliseconds since 1970. */
    long wallMs();

    /** Returns monotonic time in nanoseconds. */
    long monotonicNs();

    /** Returns the space that files take on a disk. */
    long usedBytes(FileStore disk) throws IOException;

    /** Returns the number of PBKDF2 iterations that the machine spends on a new password. */
    int passwordRounds();
}
