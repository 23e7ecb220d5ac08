package io.waystation.store.lmdb.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.powercut.DiskImage;
import io.waystation.store.lmdb.powercut.RecordingFiles;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tests corruption that no power failure could cause. The journal must either refuse to open or
 * contain all fsynced frames. Only the last group commit may be lost, and only if nothing later
 * records that it was fsynced.
 */
final class JournalDamageTest {
    private static final Path DIRECTORY = Path.of("/data/journal");
    private static final int FILE = 32 << 10;
    private static final JournalSettings SETTINGS = new JournalSettings(FILE, FILE, 8 * FILE, 2, 0);
    private static final int GROUPS = 12;

    private final List<LogFrame> frames = new ArrayList<>();
    private RecordingFiles files = new RecordingFiles();

    /**
     * Writes and fsyncs batches of three frames, across several files and journal incarnations, and
     * returns the disk image.
     */
    private DiskImage write(boolean isStopped) {
        Journal journal = open();
        for (int group = 0; group < GROUPS; group++) {
            if (group == GROUPS / 2) {
                journal = open();
            }
            LogBounds bounds = journal.bounds();
            LogFrame first = Frames.next(bounds, 700);
            LogFrame second = Frames.noOp(first.index() + 1);
            long position = Frames.endOf(first, bounds.endPosition());
            LogFrame third = Frames.record(first.index() + 2, position, 0, 5000);
            journal.append(List.of(first, second, third));
            frames.addAll(List.of(first, second, third));
            journal.force();
        }
        journal.meta().put("vote", new byte[] {1, 2, 3});
        if (isStopped) {
            journal.close();
        }
        return files.image();
    }

    private Journal open() {
        return Journal.open(DIRECTORY, files, SETTINGS, Runnable::run);
    }

    /**
     * Flips one bit at a time. It samples many bits in the headers and few in the rest of each
     * file.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void flippedBitIsDetectedOrHarmless(boolean isStopped) {
        DiskImage image = write(isStopped);
        int refused = 0;
        int tried = 0;
        for (var file : image.files().entrySet()) {
            int step = 1;
            for (int bit = 0; bit < file.getValue().length * Byte.SIZE; bit += step) {
                boolean isDense = bit / Byte.SIZE % FileHeader.LENGTH < 90;
                step = isDense ? 7 : 997;
                byte[] bytes = file.getValue().clone();
                bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
                String context = "bit " + bit + " of " + file.getKey();
                refused +=
                        assertRefusedOrIntact(
                                with(image, file.getKey(), bytes), isStopped, context);
                tried++;
            }
        }
        assertTrue(tried > 2000 && refused > tried / 10, refused + " of " + tried + " refused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesTruncatedLiveFile(boolean isStopped) {
        DiskImage image = write(isStopped);
        for (var file : image.files().entrySet()) {
            int length = file.getValue().length;
            for (int size : new int[] {0, 1, 60, 4096, 4097, length / 2, length - 1}) {
                if (size < length) {
                    byte[] bytes = Arrays.copyOf(file.getValue(), size);
                    String context = file.getKey() + " truncated to " + size;
                    boolean isRefused =
                            assertRefusedOrIntact(
                                            with(image, file.getKey(), bytes), isStopped, context)
                                    > 0;
                    boolean isLive = nameOf(file.getKey()).startsWith("journal-");
                    assertTrue(isRefused || !isLive, context);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesMissingFileUnlessSpareMetadataOrOldest(boolean isStopped) {
        DiskImage image = write(isStopped);
        String oldest =
                image.files().keySet().stream()
                        .map(JournalDamageTest::nameOf)
                        .filter(name -> name.startsWith("journal-"))
                        .sorted()
                        .findFirst()
                        .orElseThrow();
        for (Path path : image.files().keySet()) {
            String name = nameOf(path);
            Map<Path, byte[]> remaining = new HashMap<>(image.files());
            remaining.remove(path);
            files = new RecordingFiles(new DiskImage(remaining), operation -> false);
            if (name.startsWith("spare-") || name.startsWith("meta-")) {
                open();
            } else if (name.equals(oldest)) {
                // A missing oldest file looks like a recycled one. Only the store can detect that
                // it was still needed.
                assertTrue(open().bounds().firstIndex() > 1);
            } else {
                assertRefused(name);
            }
        }
    }

    @Test
    void errorNamesFileAndOffset() {
        DiskImage image = write(false);
        Path path = DIRECTORY.resolve(FileNames.live(1));
        byte[] bytes = image.files().get(path);
        assertNotNull(bytes);
        bytes[FileHeader.LENGTH + 100] ^= 1;
        files = new RecordingFiles(image, operation -> false);
        String message = assertRefused("first frame");
        assertTrue(message.contains(path.toString()), message);
        assertTrue(message.contains("offset 4096, index 1"), message);

        assertTrue(files.operations().isEmpty(), "something was changed");
    }

    @Test
    void refusesStaleStartFile() {
        write(false);
        Path start = DIRECTORY.resolve(FileNames.START);
        byte[] old = files.image().files().get(start);
        assertNotNull(old);
        Journal journal = open();
        journal.append(List.of(Frames.next(journal.bounds(), 9000)));
        journal.append(List.of(Frames.next(journal.bounds(), 9000)));
        journal.append(List.of(Frames.next(journal.bounds(), 9000)));
        journal.append(List.of(Frames.next(journal.bounds(), 9000)));
        journal.force();
        files = new RecordingFiles(with(files.image(), start, old), operation -> false);
        assertRefused("an old start file");
    }

    private String assertRefused(String context) {
        try {
            open();
        } catch (WaystationException e) {
            assertEquals(Category.FATAL, e.category());
            return String.valueOf(e.getMessage());
        }
        throw new AssertionError("opened without " + context);
    }

    /**
     * Opens an image and asserts that the journal either refuses it or contains the expected
     * frames.
     *
     * @return 1 if the journal refused to open, otherwise 0
     */
    private int assertRefusedOrIntact(DiskImage image, boolean isStopped, String context) {
        files = new RecordingFiles(image, operation -> false);
        Journal journal;
        try {
            journal = open();
        } catch (WaystationException e) {
            assertEquals(Category.FATAL, e.category(), context);
            return 1;
        }
        LogBounds bounds = journal.bounds();
        assertEquals(1, bounds.firstIndex(), context);
        int lastIndexMin = isStopped ? frames.size() : frames.size() - 3;
        assertTrue(bounds.lastIndex() >= lastIndexMin, context + ": ends at " + bounds.lastIndex());
        for (LogFrame frame : frames.subList(0, (int) bounds.lastIndex())) {
            LogFrame read = journal.read(frame.index());
            assertNotNull(read, context);
            Frames.assertSame(frame, read);
        }
        return 0;
    }

    private static DiskImage with(DiskImage image, Path path, byte[] bytes) {
        Map<Path, byte[]> files = new HashMap<>(image.files());
        files.put(path, bytes);
        return new DiskImage(files);
    }

    private static String nameOf(Path path) {
        return path.getFileName().toString();
    }
}
