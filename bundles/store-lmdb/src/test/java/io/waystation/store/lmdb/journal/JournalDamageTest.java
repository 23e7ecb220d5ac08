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
 * Files that were changed by no power cut: the journal refuses to open, or it holds what was
 * forced; where nothing later tells that the last group of frames was forced, all but that group.
 */
final class JournalDamageTest {
    private static final Path FOLDER = Path.of("/data/journal");
    private static final int FILE = 32 << 10;
    private static final JournalSettings SETTINGS = new JournalSettings(FILE, FILE, 8 * FILE, 2, 0);
    private static final int GROUPS = 12;

    private final List<LogFrame> frames = new ArrayList<>();
    private RecordingFiles files = new RecordingFiles();

    /** Groups of three frames, each forced, in several files and lives. */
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
        return Journal.open(FOLDER, files, SETTINGS, Runnable::run);
    }

    /** Bits of headers one by one, of the rest here and there. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFlippedBitAnywhereNeverGoesUnnoticedOrServesWhatWasNotWritten(boolean isStopped) {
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
                String what = "bit " + bit + " of " + file.getKey();
                refused += refusesOrHolds(with(image, file.getKey(), bytes), isStopped, what);
                tried++;
            }
        }
        assertTrue(tried > 2000 && refused > tried / 10, refused + " of " + tried + " refused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTruncatedFileIsRefusedUnlessItHoldsNothing(boolean isStopped) {
        DiskImage image = write(isStopped);
        for (var file : image.files().entrySet()) {
            int length = file.getValue().length;
            for (int size : new int[] {0, 1, 60, 4096, 4097, length / 2, length - 1}) {
                if (size < length) {
                    byte[] bytes = Arrays.copyOf(file.getValue(), size);
                    String what = file.getKey() + " cut to " + size;
                    boolean isRefused =
                            refusesOrHolds(with(image, file.getKey(), bytes), isStopped, what) > 0;
                    boolean isLive = nameOf(file.getKey()).startsWith("journal-");
                    assertTrue(isRefused || !isLive, what);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMissingFileIsRefusedUnlessItHoldsNothing(boolean isStopped) {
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
            Map<Path, byte[]> left = new HashMap<>(image.files());
            left.remove(path);
            files = new RecordingFiles(new DiskImage(left), operation -> false);
            if (name.startsWith("spare-") || name.startsWith("meta-")) {
                open();
            } else if (name.equals(oldest)) {
                // As after recycling it: the store behind knows what it needs.
                assertTrue(open().bounds().firstIndex() > 1);
            } else {
                assertRefused(name);
            }
        }
    }

    @Test
    void tellsFileAndOffset() {
        DiskImage image = write(false);
        Path path = FOLDER.resolve(FileNames.live(1));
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
    void filesOfAnotherTimeAreRefused() {
        write(false);
        Path start = FOLDER.resolve(FileNames.START);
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

    private String assertRefused(String what) {
        try {
            open();
        } catch (WaystationException e) {
            assertEquals(Category.FATAL, e.category());
            return String.valueOf(e.getMessage());
        }
        throw new AssertionError("opened without " + what);
    }

    /**
     * @return 1 if it was refused, else 0
     */
    private int refusesOrHolds(DiskImage image, boolean isStopped, String what) {
        files = new RecordingFiles(image, operation -> false);
        Journal journal;
        try {
            journal = open();
        } catch (WaystationException e) {
            assertEquals(Category.FATAL, e.category(), what);
            return 1;
        }
        LogBounds bounds = journal.bounds();
        assertEquals(1, bounds.firstIndex(), what);
        int least = isStopped ? frames.size() : frames.size() - 3;
        assertTrue(bounds.lastIndex() >= least, what + ": ends at " + bounds.lastIndex());
        for (LogFrame frame : frames.subList(0, (int) bounds.lastIndex())) {
            LogFrame read = journal.read(frame.index());
            assertNotNull(read, what);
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
