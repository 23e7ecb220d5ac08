package io.waystation.launcher.home;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files through which commands follow and end a node's wait for its clients, because a signal
 * carries no argument. Thread-safe.
 */
public record StopFiles(Home home) {
    /** Makes the node's current or next wait end at once. */
    public void requestSkip() throws IOException {
        Files.write(skip(), new byte[0]);
    }

    public boolean isSkipRequested() {
        return Files.exists(skip());
    }

    /** Publishes the remaining seconds of the wait. */
    public void publish(long seconds) throws IOException {
        Files.writeString(remaining(), Long.toString(seconds));
    }

    /** Returns the remaining seconds of the wait, or 0 if the node is not known to wait. */
    public long remainingSeconds() {
        try {
            return Long.parseLong(Files.readString(remaining()));
        } catch (IOException | NumberFormatException absentOrBeingWritten) {
            return 0;
        }
    }

    /** Deletes the files. */
    public void clear() throws IOException {
        Files.deleteIfExists(skip());
        Files.deleteIfExists(remaining());
    }

    private Path skip() {
        return home.data().resolve("node.stop-now");
    }

    private Path remaining() {
        return home.data().resolve("node.stop-wait");
    }
}
