package io.waystation.management.metrics;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.management.JMException;
import javax.management.ObjectName;

/** Gives one operator access to this node's log files and thread dump. Thread-safe. */
public final class Diagnostics {

    public static final Action SEE_LOG = Action.of("SEE_LOG", Role.OPERATOR);
    public static final Action EXPORT_LOG = Action.of("EXPORT_LOG", Role.OPERATOR);
    public static final Action SEE_THREADS = Action.of("SEE_THREADS", Role.OPERATOR);

    /** The name of the current log file in the log directory. */
    public static final String LOG = "waystation.log";

    /** Splits the log into entries, each of which starts with a timestamp. */
    private static final Pattern ENTRY_START = Pattern.compile("(?m)^(?=\\d{4}-)");

    private static final int ENTRIES_MAX = 500;
    private static final long READ_BYTES_MAX = 256 << 10;
    private static final long SEARCHED_BYTES_MAX = 4 << 20;

    private final ActionContext context;
    private final Path directory;

    /**
     * Creates the diagnostic operations for one user session.
     *
     * @param directory the log directory
     */
    public Diagnostics(ActionContext context, Path directory) {
        this.context = context;
        this.directory = directory;
    }

    /**
     * Returns up to 500 of the newest matching log entries, oldest first. At most the last 4 MiB
     * are searched.
     *
     * @param words search words, each of which must occur in an entry, ignoring case
     */
    @Endpoint(
            route = "GET /log",
            action = "SEE_LOG",
            summary = "Returns the newest 500 log entries that contain all the words")
    public String tail(@Default("") String words) {
        return context.read(
                SEE_LOG,
                () -> {
                    List<String> terms =
                            Arrays.stream(words.toLowerCase(Locale.ROOT).strip().split("\\s+"))
                                    .filter(word -> !word.isEmpty())
                                    .toList();
                    try {
                        return tail(
                                readTail(terms.isEmpty() ? READ_BYTES_MAX : SEARCHED_BYTES_MAX),
                                terms);
                    } catch (IOException e) {
                        throw unreadable(e);
                    }
                });
    }

    private String readTail(long bytesMax) throws IOException {
        try (FileChannel file = FileChannel.open(directory.resolve(LOG))) {
            long from = Math.max(0, file.size() - bytesMax);
            ByteBuffer bytes = ByteBuffer.allocate((int) (file.size() - from));
            while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) >= 0) {
                // Keep reading, because a single read may not fill the buffer.
            }
            return StandardCharsets.UTF_8.decode(bytes.flip()).toString();
        }
    }

    /** Returns the last matching entries with all their lines, including stack traces. */
    static String tail(String log, List<String> terms) {
        Deque<String> entries = new ArrayDeque<>();
        for (String entry : (Iterable<String>) ENTRY_START.splitAsStream(log)::iterator) {
            String text = entry.toLowerCase(Locale.ROOT);
            if (terms.stream().allMatch(text::contains)) {
                entries.add(entry);
                if (entries.size() > ENTRIES_MAX) {
                    entries.remove();
                }
            }
        }
        return String.join("", entries);
    }

    /** Returns the names of the log files, newest first. */
    @Endpoint(
            route = "GET /log/files",
            action = "SEE_LOG",
            summary = "Lists the log files, newest first")
    public List<String> files() {
        return context.read(SEE_LOG, this::names);
    }

    private List<String> names() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("waystation."))
                    .sorted(
                            Comparator.comparing((String name) -> !name.equals(LOG))
                                    .thenComparing(Comparator.reverseOrder()))
                    .toList();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /**
     * Writes one of the {@link #files} to the stream, unchanged. The export is audited.
     *
     * @throws ManagementException NOT_FOUND if there is no such file
     */
    @Endpoint(
            route = "GET /log/files/{name}",
            action = "EXPORT_LOG",
            summary = "Downloads a log file")
    public void export(String file, OutputStream out) {
        context.change(
                EXPORT_LOG,
                new Change(file, "", ""),
                () -> {
                    if (!names().contains(file)) {
                        throw new ManagementException(Reason.NOT_FOUND, "There is no log " + file);
                    }
                    try {
                        long unused = Files.copy(directory.resolve(file), out);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    private ManagementException unreadable(IOException e) {
        return new ManagementException(
                Reason.FAILED, "The log cannot be read in " + directory + ": " + e, e);
    }

    /** Returns a thread dump in the format of {@code jcmd Thread.print}. */
    public String threads() {
        return context.read(
                SEE_THREADS,
                () -> {
                    try {
                        return (String)
                                ManagementFactory.getPlatformMBeanServer()
                                        .invoke(
                                                new ObjectName(
                                                        "com.sun.management:type=DiagnosticCommand"),
                                                "threadPrint",
                                                new Object[] {new String[] {"-l"}},
                                                new String[] {String[].class.getName()});
                    } catch (JMException e) {
                        throw new ManagementException(
                                Reason.FAILED, "Failed to create a thread dump: " + e, e);
                    }
                });
    }
}
