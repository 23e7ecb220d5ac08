package io.waystation.drlink.lease;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores a voter's durable state in one file per log. The file has a single line with the format
 * version, the site epoch, whether that epoch is revoked, and the granted write limit.
 */
public record VoteFiles(Path directory) implements VoteStore {
    private static final Pattern LINE = Pattern.compile("1 (\\d{1,9}) (true|false) (\\d{1,18})\n");

    @Override
    public VoteStore.Promise read(long logId) {
        try {
            Matcher line = LINE.matcher(Files.readString(file(logId)));
            Check.input(line.matches(), "%s is damaged or has an unknown format", file(logId));
            return new VoteStore.Promise(
                    Integer.parseInt(line.group(1)),
                    Boolean.parseBoolean(line.group(2)),
                    Long.parseLong(line.group(3)));
        } catch (NoSuchFileException e) {
            return VoteStore.Promise.NONE;
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot read " + file(logId) + ": " + e, e);
        }
    }

    @Override
    public void write(long logId, VoteStore.Promise promise) {
        try {
            if (!Files.exists(directory)) {
                Files.createDirectories(directory);
                DurableFiles.fsync(directory.resolve(".."));
            }
            DurableFiles.replace(
                    file(logId),
                    "1 %s %s %s\n"
                            .formatted(promise.epoch(), promise.isRevoked(), promise.bytesLimit()));
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot write " + file(logId) + ": " + e, e);
        }
    }

    private Path file(long logId) {
        return directory.resolve(Long.toHexString(logId));
    }
}
