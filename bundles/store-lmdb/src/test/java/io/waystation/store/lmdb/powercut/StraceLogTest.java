package io.waystation.store.lmdb.powercut;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Tests the parsing of {@code strace} output, including calls that are interleaved or interrupted
 * by a process exit.
 */
final class StraceLogTest {
    private static final Path DISK = Path.of("/disk");
    private static final Path FILE = Path.of("/disk/f");

    private final Path directory;

    StraceLogTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void ordersCallsByReturnAndLimitsFsyncToEarlierCalls() throws IOException {
        assertEquals(
                List.of(
                        new DiskOperation.Create(FILE),
                        new DiskOperation.Truncate(FILE, 10),
                        new DiskOperation.Force(FILE, 1)),
                read(
                        open(),
                        "11 fdatasync(7 <unfinished ...>",
                        "12 ftruncate(7, 10)                = 0",
                        "11 <... fdatasync resumed>)         = 0"));
    }

    @Test
    void ignoresCallsThatNeverReturn() throws IOException {
        assertEquals(
                List.of(new DiskOperation.Create(FILE)),
                read(
                        open(),
                        "11 fdatasync(7 <unfinished ...>",
                        "12 fdatasync(7 <detached ...>",
                        "13 ???( <detached ...>",
                        "14 ftruncate(7, 10 <unfinished ...>",
                        "11 <... fdatasync resumed>)         = ?",
                        "14 <... ftruncate resumed> <unfinished ...>) = ?",
                        "15 <... close resumed>",
                        "11 +++ exited with 0 +++",
                        "14 +++ killed by SIGKILL +++"));
    }

    @Test
    void releasesDescriptorWhenCloseStarts() throws IOException {
        for (String rest : List.of(") = 0", " <unfinished ...>", " <detached ...>")) {
            assertEquals(
                    List.of(new DiskOperation.Create(FILE)),
                    read(open(), "11 close(7" + rest, "12 fdatasync(7)   = 0"));
        }
    }

    private List<DiskOperation> read(String... lines) throws IOException {
        StraceLog log = new StraceLog(DISK, directory.resolve("notes"), DiskImage.EMPTY);
        log.read(Files.write(directory.resolve("trace"), List.of(lines)));
        return log.operations();
    }

    /** Returns a trace line that creates a file with descriptor 7. */
    private static String open() {
        StringBuilder name = new StringBuilder();
        FILE.toString().chars().forEach(c -> name.append("\\x%02x".formatted(c)));
        return "11 openat(AT_FDCWD, \"" + name + "\", O_RDWR|O_CREAT, 0666) = 7";
    }
}
