package io.waystation.broker.replica;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.replication.KeptTail;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A summary of a quarantined store's contents. It is cached in the file {@code summary} in the
 * store's directory. That file holds the format version and then the components of this record, one
 * per line.
 *
 * @param messages the message count, or {@link KeptTail#UNKNOWN} if the store has not been read
 * @param problem the reason why the store cannot be read completely; empty if it can
 */
record StoreSummary(
        Term lastTerm,
        long firstIndex,
        long lastIndex,
        long messages,
        List<String> topics,
        String problem) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreSummary.class);
    private static final String FILE = "summary";
    private static final String VERSION = "1";
    private static final int LINES = 7;

    static StoreSummary unknown(String problem) {
        return new StoreSummary(Term.NONE, 0, 0, KeptTail.UNKNOWN, List.of(), problem);
    }

    /** Returns whether the store was read completely and has no message. */
    boolean isEmpty() {
        return messages == 0 && problem.isEmpty();
    }

    /**
     * Loads the cached summary from a quarantined store's directory, or returns null if there is no
     * usable one.
     */
    static @Nullable StoreSummary load(Path directory) {
        try {
            String[] lines = Files.readString(directory.resolve(FILE)).split("\n", LINES);
            return lines.length < LINES || !lines[0].equals(VERSION)
                    ? null
                    : new StoreSummary(
                            new Term(Long.parseLong(lines[1])),
                            Long.parseLong(lines[2]),
                            Long.parseLong(lines[3]),
                            Long.parseLong(lines[4]),
                            lines[5].isEmpty() ? List.of() : List.of(lines[5].split(" ")),
                            lines[6]);
        } catch (IOException | NumberFormatException | WaystationException missingOrDamaged) {
            return null;
        }
    }

    /** Writes the summary file. A failure is only logged, because the summary can be recomputed. */
    void save(Path directory) {
        String text =
                "%s\n%s\n%s\n%s\n%s\n%s\n%s"
                        .formatted(
                                VERSION,
                                lastTerm.value(),
                                firstIndex,
                                lastIndex,
                                messages,
                                String.join(" ", topics),
                                problem);
        try {
            DurableFiles.replace(directory.resolve(FILE), text);
        } catch (IOException e) {
            LOG.warn("Cannot save the summary of {}: {}", directory, e.toString());
        }
    }

    static void delete(Path directory) {
        try {
            DurableFiles.delete(directory.resolve(FILE));
        } catch (IOException e) {
            LOG.warn("Cannot delete the summary of {}: {}", directory, e.toString());
        }
    }
}
