package io.waystation.drlink.lease;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The witness's mapping from group names to log ids. Leases are granted per log id. A site that has
 * no copy of a group uses this mapping to find out whether the group is new or is already written
 * by the other site.
 *
 * <p>Each group has a one-line file {@code group-NAME} with the format version and the log id in
 * hexadecimal. Thread-safe; blocks.
 */
public record GroupLogIds(Path directory) {
    private static final Pattern LINE = Pattern.compile("1 (\\p{XDigit}{16})\n");

    /**
     * Durably assigns a log id to a broker group, and returns the group's resulting log id.
     *
     * @param replaces whether to overwrite an existing assignment
     */
    public synchronized long assign(GroupName group, long logId, boolean replaces) {
        Path file = directory.resolve("group-" + group.value());
        String line = "1 " + HexFormat.of().toHexDigits(logId) + "\n";
        try {
            if (Files.exists(file)) {
                String stored = new String(Files.readAllBytes(file), StandardCharsets.US_ASCII);
                if (!replaces || stored.equals(line)) {
                    Matcher fields = LINE.matcher(stored);
                    Check.input(fields.matches(), "%s is damaged or has an unknown format", file);
                    return HexFormat.fromHexDigitsToLong(fields.group(1));
                }
            } else if (!Files.exists(directory)) {
                Files.createDirectories(directory);
                DurableFiles.fsync(directory.resolve(".."));
            }
            DurableFiles.replace(file, line);
            return logId;
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, "Cannot update " + file + ": " + e, e);
        }
    }
}
