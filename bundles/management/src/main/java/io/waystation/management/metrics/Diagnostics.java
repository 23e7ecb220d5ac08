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

/** What this node says and does: its log and its threads, for one operator. Any thread. */
public final class Diagnostics {

    public static final Action SEE_LOG = Action.of("SEE_LOG", Role.OPERATOR);
    public static final Action EXPORT_LOG = Action.of("EXPORT_LOG", Role.OPERATOR);
    public static final Action SEE_THREADS = Action.of("SEE_THREADS", Role.OPERATOR);

    /** The log that is being written, in the log folder. */
    public static final String LOG = "waystation.log";

    /** Each begins with its time. */
    private static final Pattern BETWEEN_ENTRIES = Pattern.compile("(?m)^(?=\\d{4}-)");

    private static final int ENTRIES_MAX = 500;
    private static final long READ_BYTES_MAX = 256 << 10;
    private static final long SEARCHED_BYTES_MAX = 4 << 20;

    private final ActionContext context;
    private final Path folder;

    /**
     * @param folder of the log
     */
    public Diagnostics(ActionContext context, Path folder) {
        this.context = context;
        this.folder = folder;
    }

    /**
     * The newest entries of the log, the last one at the end: 500 at the most, of the last 4 MiB.
     *
     * @param words each of which occurs in an entry, whether in capitals or not
     */
    @Endpoint(
            route = "GET /log",
            action = "SEE_LOG",
            summary = "Returns the newest 500 log entries that contain all the words")
    public String tail(@Default("") String words) {
        return context.read(
                SEE_LOG,
                () -> {
                    List<String> wanted =
                            Arrays.stream(words.toLowerCase(Locale.ROOT).strip().split("\\s+"))
                                    .filter(word -> !word.isEmpty())
                                    .toList();
                    try {
                        return tail(
                                end(wanted.isEmpty() ? READ_BYTES_MAX : SEARCHED_BYTES_MAX),
                                wanted);
                    } catch (IOException e) {
                        throw unreadable(e);
                    }
                });
    }

    private String end(long bytesMax) throws IOException {
        try (FileChannel file = FileChannel.open(folder.resolve(LOG))) {
            long from = Math.max(0, file.size() - bytesMax);
            ByteBuffer bytes = ByteBuffer.allocate((int) (file.size() - from));
            while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) >= 0) {
                // One read need not fill it.
            }
            return StandardCharsets.UTF_8.decode(bytes.flip()).toString();
        }
    }

    /** With all lines of an entry, also those of a stack trace. */
    static String tail(String log, List<String> wanted) {
        Deque<String> entries = new ArrayDeque<>();
        for (String entry : (Iterable<String>) BETWEEN_ENTRIES.splitAsStream(log)::iterator) {
            String text = entry.toLowerCase(Locale.ROOT);
            if (wanted.stream().allMatch(text::contains)) {
                entries.add(entry);
                if (entries.size() > ENTRIES_MAX) {
                    entries.remove();
                }
            }
        }
        return String.join("", entries);
    }

    /** Names of the log's files, the newest first. */
    @Endpoint(
            route = "GET /log/files",
            action = "SEE_LOG",
            summary = "Lists the log files, newest first")
    public List<String> files() {
        return context.read(SEE_LOG, this::names);
    }

    private List<String> names() {
        try (Stream<Path> files = Files.list(folder)) {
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
     * Hands out one of the {@link #files} as it is; that this was done is recorded.
     *
     * @throws ManagementException NOT_FOUND when there is no such file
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
                        long unused = Files.copy(folder.resolve(file), out);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    private ManagementException unreadable(IOException e) {
        return new ManagementException(
                Reason.FAILED, "The log cannot be read in " + folder + ": " + e, e);
    }

    /** What each thread does now, as {@code jcmd Thread.print} says it. */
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
