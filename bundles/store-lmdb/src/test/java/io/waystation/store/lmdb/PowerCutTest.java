package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.store.lmdb.PowerCutRecording.CrashImage;
import io.waystation.store.lmdb.env.Directories;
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
 * Tests that a complete store, both journal and LMDB, survives power failures. It records the
 * store's system calls, simulates failures at points chosen with a fixed random seed, and verifies
 * the resulting disk images. It also checks that each {@link OmittedSafeguard} is detected.
 * Requires {@code strace} and permission to use it.
 */
@Tag("storage")
final class PowerCutTest {
    private static final int IMAGES =
            Integer.getInteger("powercut.images", Boolean.getBoolean("waystation.full") ? 500 : 50);

    /**
     * The maximum number of disk images to check per omitted safeguard. For the omission that is
     * hardest to detect, about one image in forty fails verification. The test stops at the first
     * such image.
     */
    private static final int IMAGES_WITH_FAULT = 1000;

    private static final int CHILD_PROCESS_IMAGES = 10;
    private static final int CHILD_PROCESS_IMAGES_MAX = 80;
    private static final long MEMORY_BYTES_MIN = 1L << 30;
    private static final Path KEPT = Path.of("target", "powercut");
    private static final long SEED = Long.getLong("powercut.seed", 1);

    private static final Map<String, PowerCutRecording> recordings = new HashMap<>();
    private static Path directory = Path.of("");
    private static String skipReason = "";

    @BeforeAll
    static void record() throws IOException, InterruptedException {
        skipReason = StraceLog.unavailableReason();
        if (!skipReason.isEmpty()) {
            System.out.println("Skipped: no power cuts of the whole store, because " + skipReason);
            return;
        }
        // Use a memory file system if possible. Real durability is not needed, because the
        // recording shows what was fsynced.
        Path memory = Path.of("/dev/shm");
        directory =
                Files.isWritable(memory) && memory.toFile().getUsableSpace() > MEMORY_BYTES_MIN
                        ? Files.createTempDirectory(memory, "powercut")
                        : Files.createTempDirectory("powercut");
        for (String flush : List.of("sync", "async")) {
            recordings.put(
                    flush,
                    PowerCutRecording.create(
                            Files.createDirectory(directory.resolve(flush)), SEED, flush));
        }
    }

    @AfterAll
    static void delete() {
        recordings.clear();
        if (skipReason.isEmpty()) {
            Directories.delete(directory);
        }
    }

    private static PowerCutRecording recording(String flush) {
        assumeTrue(skipReason.isEmpty(), skipReason);
        PowerCutRecording recording = recordings.get(flush);
        return recording == null
                ? new PowerCutRecording(directory, SEED, flush, List.of())
                : recording;
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "async"})
    void everyImageHasAllDurableFramesAndNoUnwrittenOnes(String flush) throws IOException {
        PowerCutRecording recording = recording(flush);
        int[] count = {0};
        recording.forEachImage(
                OmittedSafeguard.NONE,
                IMAGES / 2,
                image -> {
                    Path store = recording.write(image, directory.resolve("image"));
                    try {
                        PowerCutVerifier.verifyImage(store, image.oracle(), OmittedSafeguard.NONE);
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
    void detectsOmittedSafeguard(OmittedSafeguard fault) throws IOException, InterruptedException {
        boolean isDetected =
                fault.canCrashProcess()
                        ? isDetectedInChildProcess(fault)
                        : firstProblem(fault) != null;
        assertTrue(isDetected, "without " + fault + " no image failed");
    }

    private static @Nullable Throwable firstProblem(OmittedSafeguard fault) throws IOException {
        PowerCutRecording recording = recording("sync");
        @Nullable Throwable[] problem = {null};
        recording.forEachImage(
                fault,
                IMAGES_WITH_FAULT,
                image -> {
                    Path store = recording.write(image, directory.resolve("image"));
                    try {
                        PowerCutVerifier.verifyImage(store, image.oracle(), fault);
                    } catch (AssertionError | RuntimeException detected) {
                        problem[0] = detected;
                    }
                    return problem[0] == null;
                });
        return problem[0];
    }

    /**
     * Verifies the images in a child process, because an LMDB file that has lost pages can crash
     * its reader.
     */
    private static boolean isDetectedInChildProcess(OmittedSafeguard fault)
            throws IOException, InterruptedException {
        assertEquals(
                0,
                verifyInChildProcess(OmittedSafeguard.NONE, CHILD_PROCESS_IMAGES),
                () -> "without a fault: " + lastOutput());
        boolean isDetected = false;
        // The recorded operations vary between runs, so a small sample of disk images may miss the
        // fault. Double the sample until the fault is detected.
        for (int i = CHILD_PROCESS_IMAGES; i <= CHILD_PROCESS_IMAGES_MAX && !isDetected; i *= 2) {
            isDetected = verifyInChildProcess(fault, i) != 0;
        }
        return isDetected;
    }

    private static int verifyInChildProcess(OmittedSafeguard fault, int count)
            throws IOException, InterruptedException {
        PowerCutRecording recording = recording("sync");
        Path images = directory.resolve("images");
        Directories.delete(images);
        List<String> arguments = new ArrayList<>(List.of("" + SEED));
        recording.forEachImage(
                fault,
                count,
                image -> {
                    Path to = images.resolve("" + arguments.size());
                    arguments.add(recording.write(image, to).toString());
                    arguments.add(Files.write(to.resolve("notes"), image.events()).toString());
                    return true;
                });
        List<String> command =
                JavaCommand.of(PowerCutVerifier.class, arguments.toArray(String[]::new));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .directory(images.toFile())
                .start()
                .waitFor();
    }

    /** Returns the output of the last child process. */
    private static String lastOutput() {
        try {
            return Files.readString(directory.resolve("output"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Saves a failed image for debugging. {@link PowerCutVerifier#main} can verify it again. */
    private static void keep(PowerCutRecording recording, CrashImage image) throws IOException {
        recording.write(image, KEPT);
        Files.write(KEPT.resolve("notes"), image.events());
    }
}
