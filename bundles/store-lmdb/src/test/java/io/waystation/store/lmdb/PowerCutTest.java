package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.store.lmdb.CutRecording.CutImage;
import io.waystation.store.lmdb.env.Folders;
import io.waystation.store.lmdb.powercut.JavaCommand;
import io.waystation.store.lmdb.powercut.StraceLog;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records what a whole store asks of the operating system, journal and LMDB alike, cuts the power
 * at seeded moments, and opens what can be left. And shows that this notices when a safeguard is
 * missing. Needs {@code strace}, and the right to use it.
 */
@Tag("storage")
final class PowerCutTest {
    private static final int IMAGES =
            Integer.getInteger("powercut.images", Boolean.getBoolean("waystation.full") ? 500 : 50);

    /** One in forty shows the rarest fault; the first that does is the last that is tried. */
    private static final int IMAGES_WITH_FAULT = 1000;

    private static final int IMAGES_IN_A_PROCESS = 10;
    private static final int IMAGES_IN_A_PROCESS_MAX = 80;
    private static final long MEMORY_BYTES_MIN = 1L << 30;
    private static final Path KEPT = Path.of("target", "powercut");
    private static final long SEED = Long.getLong("powercut.seed", 1);

    private static final Map<String, CutRecording> recordings = new HashMap<>();
    private static Path folder = Path.of("");
    private static String whyNot = "";

    @BeforeAll
    static void record() throws IOException, InterruptedException {
        whyNot = StraceLog.whyNot();
        if (!whyNot.isEmpty()) {
            System.out.println("Skipped: no power cuts of the whole store, because " + whyNot);
            return;
        }
        // In memory where that is possible: what is forced is known from the recording.
        Path memory = Path.of("/dev/shm");
        folder =
                Files.isWritable(memory) && memory.toFile().getUsableSpace() > MEMORY_BYTES_MIN
                        ? Files.createTempDirectory(memory, "powercut")
                        : Files.createTempDirectory("powercut");
        for (String flush : List.of("sync", "async")) {
            recordings.put(
                    flush,
                    CutRecording.make(Files.createDirectory(folder.resolve(flush)), SEED, flush));
        }
    }

    @AfterAll
    static void delete() {
        recordings.clear();
        if (whyNot.isEmpty()) {
            Folders.delete(folder);
        }
    }

    private static CutRecording recording(String flush) {
        assumeTrue(whyNot.isEmpty(), whyNot);
        CutRecording recording = recordings.get(flush);
        return recording == null ? new CutRecording(folder, SEED, flush, List.of()) : recording;
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "async"})
    void everyImageHoldsWhatIsDurableAndNothingElse(String flush) throws IOException {
        CutRecording recording = recording(flush);
        int[] count = {0};
        recording.forEachImage(
                CutFault.NONE,
                IMAGES / 2,
                image -> {
                    Path store = recording.write(image, folder.resolve("image"));
                    try {
                        CutCheck.image(store, image.truth(), CutFault.NONE);
                    } catch (AssertionError | RuntimeException failed) {
                        keep(recording, image);
                        throw new AssertionError(image.name() + ", kept in " + KEPT, failed);
                    }
                    count[0]++;
                    return true;
                });
        assertTrue(count[0] >= IMAGES / 2, count[0] + " images");
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    @Tag("full")
    void noticesThatASafeguardIsMissing(CutFault fault) throws IOException, InterruptedException {
        boolean isNoticed =
                fault.isDangerous() ? isNoticedInAProcess(fault) : firstProblem(fault) != null;
        assertTrue(isNoticed, "without " + fault + " everything went well");
    }

    private static @Nullable Throwable firstProblem(CutFault fault) throws IOException {
        CutRecording recording = recording("sync");
        @Nullable Throwable[] problem = {null};
        recording.forEachImage(
                fault,
                IMAGES_WITH_FAULT,
                image -> {
                    Path store = recording.write(image, folder.resolve("image"));
                    try {
                        CutCheck.image(store, image.truth(), fault);
                    } catch (AssertionError | RuntimeException noticed) {
                        problem[0] = noticed;
                    }
                    return problem[0] == null;
                });
        return problem[0];
    }

    /** A database that lost pages may end the process that reads it. */
    private static boolean isNoticedInAProcess(CutFault fault)
            throws IOException, InterruptedException {
        assertEquals(
                0,
                checkInAProcess(CutFault.NONE, IMAGES_IN_A_PROCESS),
                () -> "without a fault: " + said());
        boolean isNoticed = false;
        // What a run asks of the disk, and so what a few images show, is not always the same.
        for (int i = IMAGES_IN_A_PROCESS; i <= IMAGES_IN_A_PROCESS_MAX && !isNoticed; i *= 2) {
            isNoticed = checkInAProcess(fault, i) != 0;
        }
        return isNoticed;
    }

    private static int checkInAProcess(CutFault fault, int count)
            throws IOException, InterruptedException {
        CutRecording recording = recording("sync");
        Path images = folder.resolve("images");
        Folders.delete(images);
        List<String> arguments = new ArrayList<>(List.of("" + SEED));
        recording.forEachImage(
                fault,
                count,
                image -> {
                    Path to = images.resolve("" + arguments.size());
                    arguments.add(recording.write(image, to).toString());
                    arguments.add(Files.write(to.resolve("notes"), image.notes()).toString());
                    return true;
                });
        List<String> command = JavaCommand.of(CutCheck.class, arguments.toArray(String[]::new));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile())
                .directory(images.toFile())
                .start()
                .waitFor();
    }

    /** By the last process. */
    private static String said() {
        try {
            return Files.readString(folder.resolve("output"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** For a closer look: {@link CutCheck#main} checks it again. */
    private static void keep(CutRecording recording, CutImage image) throws IOException {
        recording.write(image, KEPT);
        Files.write(KEPT.resolve("notes"), image.notes());
    }
}
