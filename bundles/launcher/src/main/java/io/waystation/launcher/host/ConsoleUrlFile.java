package io.waystation.launcher.host;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Writes the console's URL to a file for the desktop shortcut, because the desktop user cannot read
 * the node's home directory. Stateless.
 */
public final class ConsoleUrlFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleUrlFile.class);

    private ConsoleUrlFile() {}

    /**
     * Writes the URL to the file named by {@code WAYSTATION_CONSOLE_URL_FILE}, which the systemd
     * unit sets. Does nothing if it is not set. A failure is only logged.
     */
    public static void publish(String url) {
        String file = System.getenv("WAYSTATION_CONSOLE_URL_FILE");
        if (file == null) {
            return;
        }
        try {
            Files.setPosixFilePermissions(
                    Files.writeString(Path.of(file), url + "\n"),
                    PosixFilePermissions.fromString("rw-r--r--"));
        } catch (IOException e) {
            LOG.warn("Failed to publish the console's address: {}", FileErrors.describe(e));
        }
    }
}
