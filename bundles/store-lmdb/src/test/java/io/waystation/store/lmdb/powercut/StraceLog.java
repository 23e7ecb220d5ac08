package io.waystation.store.lmdb.powercut;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;

/**
 * Converts the {@code strace} output of successive processes on one disk into disk operations,
 * ordered by the time at which each call returned. An fsync covers the calls that had returned when
 * it started. Not thread-safe.
 */
public final class StraceLog {

    /**
     * The {@code strace} command line. It traces, with full arguments, all system calls that modify
     * the disk, and those that manage file descriptors and file offsets.
     */
    public static final List<String> COMMAND =
            List.of(
                    "strace",
                    "-f",
                    "--seccomp-bpf",
                    "-v",
                    "-xx",
                    "-s",
                    "16777216",
                    "-qq",
                    "-e",
                    "signal=none",
                    "-e",
                    "trace=openat,open,creat,close,dup,dup2,dup3,lseek,write,pwrite64,writev,pwritev,"
                        + "pwritev2,fsync,fdatasync,sync_file_range,msync,rename,renameat,"
                        + "renameat2,link,linkat,unlink,unlinkat,rmdir,mkdir,mkdirat,ftruncate,"
                        + "truncate,fallocate,copy_file_range,sendfile");

    private static final String CLOSE = "close(";
    private static final String UNFINISHED = " <unfinished ...>";
    private static final String RESUMED = " resumed>";

    /**
     * The separator before a system call's result. It is absent if the thread exited before the
     * call returned.
     */
    private static final String RETURNED = " = ";

    private final Path disk;
    private final Path notes;
    private final List<DiskOperation> operations = new ArrayList<>();
    private final Set<Path> files = new HashSet<>();
    private final Map<Integer, OpenFile> open = new HashMap<>();
    private final Map<String, PendingCall> pending = new HashMap<>();
    private final StringBuilder noteBuffer = new StringBuilder();

    /** A system call that has started but not yet returned. */
    private record PendingCall(String text, int startedAt) {}

    /** The file behind a file descriptor. Its path is updated when the file is renamed. */
    private static final class OpenFile {
        private Path path;
        private final boolean isWriteThrough;
        private long offset;
        private boolean isDeleted;

        OpenFile(Path path, boolean isWriteThrough) {
            this.path = path;
            this.isWriteThrough = isWriteThrough;
        }
    }

    /**
     * Creates a parser.
     *
     * @param disk the directory whose operations are recorded; it contains all files of {@code
     *     image}
     * @param notes a file outside that directory; each line written to it becomes a {@link
     *     DiskOperation.Note}
     */
    public StraceLog(Path disk, Path notes, DiskImage image) {
        this.disk = disk;
        this.notes = notes;
        files.addAll(image.files().keySet());
    }

    /**
     * Returns the reason why {@code strace} cannot be used on this machine, or an empty string if
     * it can.
     */
    public static String unavailableReason() throws InterruptedException {
        String problem = probe();
        if (!problem.isEmpty() && Boolean.parseBoolean(System.getenv("CI"))) {
            throw new AssertionError("CI must run the power-cut tests: " + problem);
        }
        return problem;
    }

    private static String probe() throws InterruptedException {
        try {
            Process process =
                    new ProcessBuilder("strace", "-f", "-o", "/dev/null", "true")
                            .redirectErrorStream(true)
                            .start();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? "" : "strace cannot trace: " + output.strip();
        } catch (IOException absent) {
            return "no strace: " + absent.getMessage();
        }
    }

    public List<DiskOperation> operations() {
        return operations;
    }

    /** Reads the trace of one process, including all its threads. */
    public void read(Path trace) throws IOException {
        open.clear();
        pending.clear();
        try (BufferedReader lines = Files.newBufferedReader(trace, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                read(line);
            }
        }
    }

    private void read(String line) {
        int space = line.indexOf(' ');
        String thread = line.substring(0, space);
        String call = line.substring(space).stripLeading();
        if (call.startsWith(CLOSE)) {
            // A file descriptor can be reused as soon as close is called, even before it returns.
            open.remove(new Scanner(call.substring(CLOSE.length())).useDelimiter("\\D+").nextInt());
        } else if (call.startsWith("<...")) {
            String rest = call.substring(call.indexOf(RESUMED) + RESUMED.length());
            // When the process exits, strace logs a pending call as resumed but without a result.
            // Ignore such a call.
            PendingCall first = rest.contains(RETURNED) ? pending.remove(thread) : null;
            if (first != null) {
                handle(SystemCall.parse(first.text + rest), first.startedAt);
            }
        } else if (call.endsWith(UNFINISHED)) {
            String text = call.substring(0, call.length() - UNFINISHED.length());
            pending.put(thread, new PendingCall(text, operations.size()));
        } else if (call.contains(RETURNED)) {
            handle(SystemCall.parse(call), operations.size());
        }
        // Any other line reports a thread's exit, or a call that the exit interrupted.
    }

    private void handle(SystemCall call, int startedAt) {
        if (call.result() < 0) {
            return;
        }
        switch (call.name()) {
            case "open", "openat", "creat" -> open(call);
            case "dup", "dup2", "dup3" -> duplicate(call);
            case "lseek" -> seek(call);
            case "write", "writev" -> writeNext(call);
            case "pwrite64", "pwritev" -> write(call, call.lastNumber());
            case "fsync", "fdatasync" -> force(call, startedAt);
            case "ftruncate" -> truncate(call);
            case "mkdir", "mkdirat" -> createDirectory(call);
            case "unlink", "unlinkat", "rmdir" -> delete(call);
            case "rename", "renameat", "renameat2" -> rename(call);
            default -> rejectUnsupported(call);
        }
    }

    /**
     * Returns a path argument of a system call if it is below the disk's directory or is the notes
     * file. Otherwise returns the root path, which stands for an untracked file.
     */
    private Path trackedPath(SystemCall call, int string) {
        String text = call.string(string);
        boolean isRelative = !text.startsWith("/");
        Path path = Path.of(isRelative ? "/" : text);
        return path.startsWith(disk) || path.equals(notes) ? path : Path.of("/");
    }

    private static boolean isTracked(Path path) {
        return path.getNameCount() > 0;
    }

    private void open(SystemCall call) {
        Path path = trackedPath(call, 0);
        open.remove((int) call.result());
        if (!isTracked(path)) {
            return;
        }
        OpenFile file = new OpenFile(path, call.hasFlag("O_DSYNC") || call.hasFlag("O_SYNC"));
        open.put((int) call.result(), file);
        if (path.equals(notes) || call.hasFlag("O_DIRECTORY")) {
            return;
        }
        boolean isNew = call.hasFlag("O_CREAT") && files.add(path);
        if (isNew) {
            operations.add(new DiskOperation.Create(path));
        } else if (call.hasFlag("O_TRUNC")) {
            operations.add(new DiskOperation.Truncate(path, 0));
        }
    }

    private void duplicate(SystemCall call) {
        OpenFile file = open.get(call.number(0));
        open.remove((int) call.result());
        if (file != null) {
            open.put((int) call.result(), file);
        }
    }

    private void seek(SystemCall call) {
        OpenFile file = open.get(call.number(0));
        if (file != null) {
            file.offset = call.result();
        }
    }

    private void writeNext(SystemCall call) {
        OpenFile file = open.get(call.number(0));
        if (file != null && file.path.equals(notes)) {
            note(new String(call.bytes(), StandardCharsets.US_ASCII));
        } else if (file != null) {
            write(call, file.offset);
            file.offset += call.result();
        }
    }

    private void note(String text) {
        noteBuffer.append(text);
        for (int end = noteBuffer.indexOf("\n"); end >= 0; end = noteBuffer.indexOf("\n")) {
            operations.add(new DiskOperation.Note(notes, noteBuffer.substring(0, end)));
            noteBuffer.delete(0, end + 1);
        }
    }

    private void write(SystemCall call, long at) {
        OpenFile file = open.get(call.number(0));
        if (file == null || file.isDeleted) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.wrap(call.bytes(), 0, (int) call.result()).slice();
        DiskOperation.Write write = new DiskOperation.Write(file.path, at, bytes);
        operations.add(write);
        if (file.isWriteThrough) {
            operations.add(new DiskOperation.ForceWrite(write));
        }
    }

    private void force(SystemCall call, int startedAt) {
        OpenFile file = open.get(call.number(0));
        if (file != null && !file.isDeleted) {
            operations.add(
                    files.contains(file.path)
                            ? new DiskOperation.Force(file.path, startedAt)
                            : new DiskOperation.ForceDirectory(file.path, startedAt));
        }
    }

    private void truncate(SystemCall call) {
        OpenFile file = open.get(call.number(0));
        if (file != null && !file.isDeleted) {
            operations.add(new DiskOperation.Truncate(file.path, call.lastNumber()));
        }
    }

    private void createDirectory(SystemCall call) {
        Path path = trackedPath(call, 0);
        if (isTracked(path)) {
            operations.add(new DiskOperation.CreateDirectory(path));
        }
    }

    private void delete(SystemCall call) {
        Path path = trackedPath(call, 0);
        if (isTracked(path)) {
            operations.add(new DiskOperation.Delete(path));
            files.remove(path);
            open.values().stream()
                    .filter(file -> file.path.equals(path))
                    .forEach(this::markDeleted);
        }
    }

    private void markDeleted(OpenFile file) {
        file.isDeleted = true;
    }

    private void rename(SystemCall call) {
        Path from = trackedPath(call, 0);
        Path to = trackedPath(call, 1);
        if (!isTracked(from)) {
            return;
        }
        operations.add(new DiskOperation.Rename(from, to));
        for (OpenFile file : open.values()) {
            file.path = moved(file.path, from, to);
        }
        Set<Path> after = new HashSet<>();
        files.forEach(file -> after.add(moved(file, from, to)));
        files.clear();
        files.addAll(after);
    }

    private static Path moved(Path path, Path from, Path to) {
        return path.startsWith(from) ? to.resolve(from.relativize(path)).normalize() : path;
    }

    /** Fails if a system call that the disk model does not support touches a recorded file. */
    private void rejectUnsupported(SystemCall call) {
        boolean touchesDisk =
                call.name().equals("msync")
                        || open.containsKey(call.number(0))
                        || call.strings().stream()
                                .anyMatch(bytes ->
                                        new String(bytes, StandardCharsets.UTF_8)
                                                .startsWith(disk.toString()));
        if (touchesDisk) {
            throw new IllegalStateException("not understood: " + call.name() + call.text());
        }
    }
}
