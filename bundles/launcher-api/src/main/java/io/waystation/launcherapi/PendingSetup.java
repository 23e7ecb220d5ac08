package io.waystation.launcherapi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A set-up from the environment that has not succeeded since the node started. The launcher writes
 * it to a file before each such start, and {@code waystation setup} deletes that file. Immutable.
 *
 * @param isRetry whether the set-up has failed before, and has not succeeded since
 * @param failure why the set-up has failed; empty while it is still running
 */
public record PendingSetup(Protection protection, boolean isRetry, String failure) {

    /** The name of the file in the home directory. */
    public static final String FILE = "setup-pending";

    /** The file that exists while this node may have to apply the cluster's initial values. */
    public static final String INITIAL_VALUES_FILE = "setup-initial";

    /** What the set-up is to protect the node with. */
    public enum Protection {
        /** Nothing, so the node serves clients meanwhile. */
        NONE,
        /** TLS, or the rules of the cluster that the node joins. */
        OTHER,
        /** Access control. */
        ACCESS_CONTROL
    }

    /** Reads the file of a home. If it is unreadable, the strictest protection is assumed. */
    public static Optional<PendingSetup> read(Path home) {
        try {
            String[] lines = Files.readString(home.resolve(FILE)).split("\n", 3);
            // Release 1.1.0 left the file empty, and so does not say whether its set-up failed.
            return Optional.of(
                    lines.length == 3
                            ? new PendingSetup(
                                    Protection.valueOf(lines[0]),
                                    Boolean.parseBoolean(lines[1]),
                                    lines[2])
                            : new PendingSetup(Protection.NONE, true, ""));
        } catch (NoSuchFileException succeeded) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(
                    new PendingSetup(
                            Protection.ACCESS_CONTROL, true, FILE + " is unreadable: " + e));
        }
    }

    /** Returns whether this or an earlier attempt has failed. */
    public boolean hasFailed() {
        return isRetry || !failure.isEmpty();
    }

    /** Returns the content of the file. */
    public String text() {
        return protection + "\n" + isRetry + "\n" + failure;
    }
}
