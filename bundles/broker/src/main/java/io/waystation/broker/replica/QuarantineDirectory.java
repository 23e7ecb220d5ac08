package io.waystation.broker.replica;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.Quarantine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores the log tails that this replica has truncated, one {@linkplain QuarantinedTail file} each,
 * up to a size limit. A log tail without records is not stored. Writes are confined to the group's
 * executor; listing is thread-safe.
 */
public final class QuarantineDirectory implements Quarantine {
    /** The name of the quarantine directory within the replica's data directory. */
    public static final String NAME = "quarantine";

    /**
     * The kind of the alarm that is raised while a replica waits for space to quarantine its data.
     */
    public static final String FULL_ALARM = "QUARANTINE_FULL";

    /**
     * The lifetime of the {@link #FULL_ALARM} alarm. A replica that waits for quarantine space
     * renews the alarm more often than this, so it expires only when the wait is over.
     */
    private static final long FULL_ALARM_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(QuarantineDirectory.class);

    private final Path directory;
    private final long bytesMax;
    private @Nullable String refusedName;
    private volatile ReplicaAlarms alarms = ReplicaAlarms.NONE;

    /**
     * Creates the quarantine.
     *
     * @param directory the directory, which is created on first use
     * @param bytesMax the size limit for all files; the log is not truncated if its tail does not
     *     fit
     */
    public QuarantineDirectory(Path directory, long bytesMax) {
        this.directory = directory;
        this.bytesMax = bytesMax;
    }

    /** Sets the alarm registry that is used to report a full quarantine. */
    public QuarantineDirectory reportingTo(ReplicaAlarms replicaAlarms) {
        alarms = replicaAlarms;
        return this;
    }

    @Override
    public void keep(Term term, Iterable<LogFrame> tail) {
        keep(term, tail, List.of(), false);
    }

    /**
     * Stores a truncated log tail together with its {@linkplain TailRecords context}: the earlier
     * log records that hold parts of its JMS messages.
     *
     * @param isUnacknowledged whether none of its messages was acknowledged; see {@link
     *     #keepUnacknowledged}
     */
    public void keepWithContext(
            Term term, Iterable<LogFrame> tail, MessageLog log, boolean isUnacknowledged) {
        keep(term, tail, TailRecords.context(log, tail), isUnacknowledged);
    }

    private void keep(
            Term term,
            Iterable<LogFrame> tail,
            Iterable<LogFrame> context,
            boolean isUnacknowledged) {
        LogFrame first = null;
        LogFrame last = null;
        LogFrame lastRecord = null;
        long bytes = QuarantinedTail.HEADER_LENGTH;
        for (LogFrame frame : tail) {
            first = first == null ? frame : first;
            last = frame;
            lastRecord = frame.kind() == FrameKind.RECORD ? frame : lastRecord;
            bytes += QuarantinedTail.length(frame);
        }
        if (first == null || last == null || lastRecord == null) {
            return;
        }
        if (firstKept(directory, last, lastRecord) <= first.index()) {
            return;
        }
        String name = unusedName(first.index() + "-" + last.index() + "-" + last.term());
        Path marker = unacknowledgedMarker(directory.resolve(name));
        try {
            // Delete a stale "unacknowledged" marker file. Earlier releases leave it behind when
            // they remove a quarantined log tail.
            Files.deleteIfExists(marker);
            keep(
                    name,
                    bytes,
                    new QuarantinedTail.Header(term, last.index() - first.index() + 1),
                    tail,
                    context);
            if (isUnacknowledged) {
                // The marker file is not fsynced. If it is lost, the quarantined log tail only
                // raises an unnecessary alarm.
                Files.createFile(marker);
            }
        } catch (IOException e) {
            throw refused(name, e.toString());
        }
    }

    /**
     * Returns the path of a quarantined log tail's empty marker file. If that file exists, none of
     * the tail's messages was acknowledged to a producer.
     */
    static Path unacknowledgedMarker(Path tail) {
        return tail.resolveSibling(tail.getFileName() + ".unacknowledged");
    }

    private String unusedName(String base) {
        String name = base + QuarantinedTail.SUFFIX;
        for (int number = 2; Files.exists(directory.resolve(name)); number++) {
            name = base + "-" + number + QuarantinedTail.SUFFIX;
        }
        return name;
    }

    private void keep(
            String name,
            long tailBytes,
            QuarantinedTail.Header header,
            Iterable<LogFrame> tail,
            Iterable<LogFrame> context)
            throws IOException {
        Path path = directory.resolve(name);
        Files.createDirectories(directory);
        long bytes = tailBytes;
        long contextFrames = 0;
        for (LogFrame frame : context) {
            bytes += QuarantinedTail.length(frame);
            contextFrames++;
        }
        long used = 0;
        for (Path file : files()) {
            used += Files.size(file) + TailRecords.contextFile(file).toFile().length();
        }
        if (used + bytes > bytesMax) {
            throw refused(
                    name,
                    "it needs "
                            + bytes
                            + " bytes, and "
                            + used
                            + " of "
                            + bytesMax
                            + " are in use");
        }
        if (contextFrames > 0) {
            // Write the context file first, so that both files are complete once the log tail's
            // file exists.
            QuarantinedTail.Header head = new QuarantinedTail.Header(header.term(), contextFrames);
            DurableFiles.replace(
                    TailRecords.contextFile(path),
                    file -> QuarantinedTail.write(file, head, context));
        }
        DurableFiles.replace(path, file -> QuarantinedTail.write(file, header, tail));
        alarms.clear(FULL_ALARM, NAME);
        LOG.warn(
                "Truncating {} frames that the master of term {} does not have; they are"
                        + " quarantined in {}",
                header.frames(),
                header.term(),
                path);
    }

    /**
     * Returns the first frame index of the longest quarantined log tail that ends with the frame
     * {@code last}, or {@code Long.MAX_VALUE} if there is none. The tail's last record must also
     * equal {@code lastRecord}, because the same index and term can recur with different content
     * after a restore or a rollback.
     */
    private static long firstKept(Path directory, LogFrame last, LogFrame lastRecord) {
        String end = "-" + last.index() + "-" + last.term();
        return RetainedStores.children(directory).stream()
                .filter(file -> file.toString().endsWith(QuarantinedTail.SUFFIX))
                .filter(file -> String.valueOf(file.getFileName()).contains(end))
                .filter(file -> lastRecord.equals(QuarantinedTail.lastRecord(file)))
                .mapToLong(file -> first(String.valueOf(file.getFileName())))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Returns the index of a log's last frame that is not contained in any quarantined tail in the
     * directory.
     */
    static long lastIndexOutside(Path directory, MessageLog log) {
        long lastIndex = log.bounds().lastIndex();
        LogFrame last = log.read(lastIndex);
        LogFrame lastRecord = PrefixProof.lastRecord(log, lastIndex);
        return last == null || lastRecord == null
                ? lastIndex
                : Math.min(lastIndex, firstKept(directory, last, lastRecord) - 1);
    }

    private static long first(String name) {
        return Long.parseLong(name.substring(0, name.indexOf('-')));
    }

    /**
     * Raises the alarm for a full quarantine, and returns the exception for a truncated log tail
     * that cannot be stored. The error is logged once per log tail.
     */
    private WaystationException refused(String name, String reason) {
        String message = "No room in " + directory + " for " + name + ": " + reason;
        if (!name.equals(refusedName)) {
            refusedName = name;
            LOG.error(
                    "{}. This replica cannot follow its master until you export and remove"
                            + " quarantined messages, or raise broker.quarantine.bytesMax",
                    message);
        }
        raiseFull(
                alarms,
                NAME,
                message
                        + ". The replica waits until you free space with 'waystation quarantine"
                        + " remove', or raise broker.quarantine.bytesMax");
        return new WaystationException(Category.RETRY, message);
    }

    static void raiseFull(ReplicaAlarms alarms, String subject, String message) {
        alarms.raise(new ReplicaAlarm(FULL_ALARM, subject, 0, message), FULL_ALARM_MS);
    }

    /** Returns the quarantined log tails, sorted by file name. */
    public List<QuarantinedTail> list() {
        try {
            List<QuarantinedTail> tails = new ArrayList<>();
            for (Path file : files()) {
                tails.add(QuarantinedTail.read(file));
            }
            return tails;
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, "Cannot read " + directory + ": " + e, e);
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(QuarantinedTail.SUFFIX))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException missing) {
            return List.of();
        }
    }
}
