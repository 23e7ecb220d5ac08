package io.waystation.drlink.lease;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores a voter's durable state in one file per log. The file has a single line with the format
 * version, the site epoch, whether that epoch is revoked, and the granted write limit. Version 2
 * appends the lease duration and the required and waived positions. It is written only after a
 * ballot with the optional fields.
 */
public record VoteFiles(Path directory) implements VoteStore {
    private static final Pattern LINE =
            Pattern.compile(
                    "([12]) (\\d{1,9}) (true|false) (\\d{1,18})(?: (\\d{1,11}) (-1|\\d{1,18})"
                            + " (-1|\\d{1,18}))?\n");

    @Override
    public VoteStore.Promise read(long logId) {
        try {
            Matcher line = LINE.matcher(Files.readString(file(logId)));
            Check.input(
                    line.matches() && line.group(1).equals(line.group(5) == null ? "1" : "2"),
                    "%s is damaged or has an unknown format",
                    file(logId));
            int epoch = Integer.parseInt(line.group(2));
            boolean isRevoked = Boolean.parseBoolean(line.group(3));
            long bytesLimit = Long.parseLong(line.group(4));
            return line.group(5) == null
                    ? new VoteStore.Promise(epoch, isRevoked, bytesLimit)
                    : new VoteStore.Promise(
                            epoch,
                            isRevoked,
                            bytesLimit,
                            Long.parseLong(line.group(5)),
                            Long.parseLong(line.group(6)),
                            Long.parseLong(line.group(7)));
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
            DurableFiles.replace(file(logId), line(promise));
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot write " + file(logId) + ": " + e, e);
        }
    }

    private static String line(VoteStore.Promise promise) {
        String fields =
                "%s %s %s".formatted(promise.epoch(), promise.isRevoked(), promise.bytesLimit());
        return promise.equals(
                        new VoteStore.Promise(
                                promise.epoch(), promise.isRevoked(), promise.bytesLimit()))
                ? "1 " + fields + "\n"
                : "2 %s %s %s %s\n"
                        .formatted(fields, promise.leaseNs(), promise.required(), promise.waived());
    }

    private Path file(long logId) {
        return directory.resolve(Long.toHexString(logId));
    }
}
