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
 * Reads what {@code strace} saw of processes, one after the other on the same disk, as operations:
 * each at the moment when its call returned. A force covers what had returned when it was called.
 * For one thread.
 */
public final class StraceLog {

    /**
     * The calls that change a disk or say where the next one goes; what they are given, in full.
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

    /** Stands behind the arguments of a call whose thread lived to see its end. */
    private static final String RETURNED = " = ";

    private final Path disk;
    private final Path notes;
    private final List<DiskOperation> operations = new ArrayList<>();
    private final Set<Path> files = new HashSet<>();
    private final Map<Integer, OpenFile> open = new HashMap<>();
    private final Map<String, Begun> begun = new HashMap<>();
    private final StringBuilder noted = new StringBuilder();

    /** A call that has not returned. */
    private record Begun(String text, int asked) {}

    /** What a number of a process stands for; its path follows a rename. */
    private static final class OpenFile {
        private Path path;
        private final boolean isThrough;
        private long offset;
        private boolean isDeleted;

        OpenFile(Path path, boolean isThrough) {
            this.path = path;
            this.isThrough = isThrough;
        }
    }

    /**
     * @param disk the folder below which everything counts; all of {@code image} is below it
     * @param notes a file elsewhere: each line written to it is a {@link DiskOperation.Note}
     */
    public StraceLog(Path disk, Path notes, DiskImage image) {
        this.disk = disk;
        this.notes = notes;
        files.addAll(image.files().keySet());
    }

    /** Whether processes can be recorded here; else why not. */
    public static String whyNot() throws InterruptedException {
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
            String said =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? "" : "strace cannot trace: " + said.strip();
        } catch (IOException absent) {
            return "no strace: " + absent.getMessage();
        }
    }

    public List<DiskOperation> operations() {
        return operations;
    }

    /** Reads what one process and its threads did. */
    public void read(Path trace) throws IOException {
        open.clear();
        begun.clear();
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
            // Its number is free as soon as it is called.
            open.remove(new Scanner(call.substring(CLOSE.length())).useDelimiter("\\D+").nextInt());
        } else if (call.startsWith("<...")) {
            String rest = call.substring(call.indexOf(RESUMED) + RESUMED.length());
            // A thread that ends with its process is told to go on, and never does.
            Begun first = rest.contains(RETURNED) ? begun.remove(thread) : null;
            if (first != null) {
                happen(SystemCall.parse(first.text + rest), first.asked);
            }
        } else if (call.endsWith(UNFINISHED)) {
            String text = call.substring(0, call.length() - UNFINISHED.length());
            begun.put(thread, new Begun(text, operations.size()));
        } else if (call.contains(RETURNED)) {
            happen(SystemCall.parse(call), operations.size());
        }
        // What else there is tells of a thread's end, or of a call that its end cut short.
    }

    private void happen(SystemCall call, int asked) {
        if (call.result() < 0) {
            return;
        }
        switch (call.name()) {
            case "open", "openat", "creat" -> open(call);
            case "dup", "dup2", "dup3" -> duplicate(call);
            case "lseek" -> seek(call);
            case "write", "writev" -> writeNext(call);
            case "pwrite64", "pwritev" -> write(call, call.lastNumber());
            case "fsync", "fdatasync" -> force(call, asked);
            case "ftruncate" -> truncate(call);
            case "mkdir", "mkdirat" -> makeFolder(call);
            case "unlink", "unlinkat", "rmdir" -> delete(call);
            case "rename", "renameat", "renameat2" -> rename(call);
            default -> refuse(call);
        }
    }

    /** A path below the disk, or the file of notes; else null. */
    private Path known(SystemCall call, int string) {
        String text = call.string(string);
        boolean isRelative = !text.startsWith("/");
        Path path = Path.of(isRelative ? "/" : text);
        return path.startsWith(disk) || path.equals(notes) ? path : Path.of("/");
    }

    private static boolean isKnown(Path path) {
        return path.getNameCount() > 0;
    }

    private void open(SystemCall call) {
        Path path = known(call, 0);
        open.remove((int) call.result());
        if (!isKnown(path)) {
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
        noted.append(text);
        for (int end = noted.indexOf("\n"); end >= 0; end = noted.indexOf("\n")) {
            operations.add(new DiskOperation.Note(notes, noted.substring(0, end)));
            noted.delete(0, end + 1);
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
        if (file.isThrough) {
            operations.add(new DiskOperation.ForceWrite(write));
        }
    }

    private void force(SystemCall call, int asked) {
        OpenFile file = open.get(call.number(0));
        if (file != null && !file.isDeleted) {
            operations.add(
                    files.contains(file.path)
                            ? new DiskOperation.Force(file.path, asked)
                            : new DiskOperation.ForceFolder(file.path, asked));
        }
    }

    private void truncate(SystemCall call) {
        OpenFile file = open.get(call.number(0));
        if (file != null && !file.isDeleted) {
            operations.add(new DiskOperation.Truncate(file.path, call.lastNumber()));
        }
    }

    private void makeFolder(SystemCall call) {
        Path path = known(call, 0);
        if (isKnown(path)) {
            operations.add(new DiskOperation.CreateFolder(path));
        }
    }

    private void delete(SystemCall call) {
        Path path = known(call, 0);
        if (isKnown(path)) {
            operations.add(new DiskOperation.Delete(path));
            files.remove(path);
            open.values().stream().filter(file -> file.path.equals(path)).forEach(this::forget);
        }
    }

    private void forget(OpenFile file) {
        file.isDeleted = true;
    }

    private void rename(SystemCall call) {
        Path from = known(call, 0);
        Path to = known(call, 1);
        if (!isKnown(from)) {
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

    /** What the model of a disk knows nothing of must not be asked of its files. */
    private void refuse(SystemCall call) {
        boolean isOurs =
                call.name().equals("msync")
                        || open.containsKey(call.number(0))
                        || call.strings().stream()
                                .anyMatch(
                                        bytes ->
                                                new String(bytes, StandardCharsets.UTF_8)
                                                        .startsWith(disk.toString()));
        if (isOurs) {
            throw new IllegalStateException("not understood: " + call.name() + call.text());
        }
    }
}
