package io.waystation.broker.replica;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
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
 * Tails that this replica cut off its log, a {@linkplain QuarantinedTail file} each, up to a bound
 * of bytes. A tail without records is not kept: there is nothing in it. Written on the group's
 * executor; listing is for any thread.
 */
public final class QuarantineFolder implements Quarantine {
    /** Of the folder, in that of the replica's data. */
    public static final String NAME = "quarantine";

    private static final Logger LOG = LoggerFactory.getLogger(QuarantineFolder.class);

    private final Path folder;
    private final long bytesMax;
    private @Nullable String refusedName;

    /**
     * @param folder made when it is first needed
     * @param bytesMax of all its files; a tail for which there is no room is not cut
     */
    public QuarantineFolder(Path folder, long bytesMax) {
        this.folder = folder;
        this.bytesMax = bytesMax;
    }

    @Override
    public void keep(Term term, Iterable<LogFrame> tail) {
        keep(term, tail, List.of());
    }

    /** Keeps a tail of a log together with its {@linkplain TailRecords context}. */
    public void keepWithContext(Term term, Iterable<LogFrame> tail, MessageLog log) {
        keep(term, tail, TailRecords.context(log, tail));
    }

    private void keep(Term term, Iterable<LogFrame> tail, Iterable<LogFrame> context) {
        LogFrame first = null;
        LogFrame last = null;
        int records = 0;
        long bytes = QuarantinedTail.HEADER_LENGTH;
        for (LogFrame frame : tail) {
            first = first == null ? frame : first;
            last = frame;
            records += frame.kind() == FrameKind.RECORD ? 1 : 0;
            bytes += QuarantinedTail.length(frame);
        }
        if (first == null || last == null || records == 0) {
            return;
        }
        // Frames of one index and term are the same everywhere, and so is all before them.
        String name =
                first.index() + "-" + last.index() + "-" + last.term() + QuarantinedTail.SUFFIX;
        try {
            keep(
                    name,
                    bytes,
                    new QuarantinedTail.Header(term, last.index() - first.index() + 1),
                    tail,
                    context);
        } catch (IOException e) {
            throw refused(name, e.toString());
        }
    }

    private void keep(
            String name,
            long tailBytes,
            QuarantinedTail.Header header,
            Iterable<LogFrame> tail,
            Iterable<LogFrame> context)
            throws IOException {
        Path path = folder.resolve(name);
        if (isKept(name)) {
            return;
        }
        Files.createDirectories(folder);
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
            // Written first, because the tail's file marks both as complete.
            QuarantinedTail.Header head = new QuarantinedTail.Header(header.term(), contextFrames);
            DurableFiles.replace(
                    TailRecords.contextFile(path),
                    file -> QuarantinedTail.write(file, head, context));
        }
        DurableFiles.replace(path, file -> QuarantinedTail.write(file, header, tail));
        LOG.warn(
                "Truncating {} frames that the master of term {} does not have; they are"
                        + " quarantined in {}",
                header.frames(),
                header.term(),
                path);
    }

    /** Whether a tail is there that ends in the same frame and begins no later. */
    private boolean isKept(String name) throws IOException {
        String end = name.substring(name.indexOf('-'));
        for (Path file : files()) {
            String other = file.getFileName().toString();
            if (other.endsWith(end) && first(other) <= first(name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the last frame of a log that is not in one of the tails in a directory. */
    static long lastIndexOutside(Path folder, LogBounds log) {
        String end = "-" + log.lastIndex() + "-" + log.lastTerm() + QuarantinedTail.SUFFIX;
        return RetainedStores.children(folder).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(name -> name.endsWith(end))
                .mapToLong(name -> first(name) - 1)
                .min()
                .orElse(log.lastIndex());
    }

    private static long first(String name) {
        return Long.parseLong(name.substring(0, name.indexOf('-')));
    }

    /** Says once for each tail that it cannot be kept. */
    private WaystationException refused(String name, String why) {
        String message = "No room in " + folder + " for " + name + ": " + why;
        if (!name.equals(refusedName)) {
            refusedName = name;
            LOG.error(
                    "{}. This replica cannot follow its master until you export and remove"
                            + " quarantined messages, or raise broker.quarantine.bytesMax",
                    message);
        }
        return new WaystationException(Category.RETRY, message);
    }

    /** What is kept, by name. */
    public List<QuarantinedTail> list() {
        try {
            List<QuarantinedTail> tails = new ArrayList<>();
            for (Path file : files()) {
                tails.add(QuarantinedTail.read(file));
            }
            return tails;
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, "Cannot read " + folder + ": " + e, e);
        }
    }

    /** Whether something is kept under a {@linkplain QuarantinedTail#name name}. */
    public boolean has(String name) {
        return file(name) != null;
    }

    /** What is kept under a {@linkplain QuarantinedTail#name name}; null when there is nothing. */
    public @Nullable QuarantinedTail find(String name) {
        Path file = file(name);
        try {
            return file == null ? null : QuarantinedTail.read(file);
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, "Cannot read " + file + ": " + e, e);
        }
    }

    private @Nullable Path file(String name) {
        try {
            return files().stream()
                    .filter(
                            file ->
                                    file.getFileName()
                                            .toString()
                                            .equals(name + QuarantinedTail.SUFFIX))
                    .findFirst()
                    .orElse(null);
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, "Cannot read " + folder + ": " + e, e);
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(QuarantinedTail.SUFFIX))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException nothingYet) {
            return List.of();
        }
    }
}
