package io.waystation.store.lmdb.journal;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.powercut.DiskImage;
import io.waystation.store.lmdb.powercut.DiskOperation;
import io.waystation.store.lmdb.powercut.PowerCut;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Runs random journal operations and simulates power failures at random moments, both from fixed
 * seeds. Each resulting disk image is verified, written to again, and subjected to a second power
 * failure. Also checks that the omission of each durability safeguard is detected.
 */
final class JournalPowerCutTest {
    private static final int RUNS = Integer.getInteger("powercut.runs", 30);
    private static final int STEPS = 120;
    private static final int IMAGES_PER_RUN = 20;

    @Test
    void everyImageHasAllSyncedFramesAndNoUnwrittenOnes() {
        for (int seed = 0; seed < RUNS; seed++) {
            assertNull(firstProblem(seed, OmittedSafeguard.NONE));
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void detectsOmittedSafeguard(OmittedSafeguard fault) {
        String problem = null;
        for (int seed = 0; seed < RUNS && problem == null; seed++) {
            problem = firstProblem(seed, fault);
        }
        assertNotNull(problem, "without " + fault + " no image failed");
    }

    /**
     * A durability safeguard of the journal that is omitted, to prove that the test detects its
     * absence.
     */
    enum OmittedSafeguard {
        NONE,
        FRAME_FSYNC,
        FILE_HEADER_FSYNC,
        DIRECTORY_FSYNC_AFTER_NEW_FILE,
        DIRECTORY_FSYNC_AFTER_RECYCLING,
        START_FILE_FSYNC,
        METADATA_FSYNC,
        CHAIN,
        NEW_INCARNATION;

        Predicate<DiskOperation> dropped() {
            return switch (this) {
                case FRAME_FSYNC -> forceOf("journal-");
                case FILE_HEADER_FSYNC ->
                        forceOf("spare-").and(operation -> !nameOf(operation).endsWith(".tmp"));
                case DIRECTORY_FSYNC_AFTER_NEW_FILE -> new AfterRename("journal-");
                case DIRECTORY_FSYNC_AFTER_RECYCLING -> new AfterRename("spare-");
                case START_FILE_FSYNC -> forceOf("journal.start");
                case METADATA_FSYNC -> forceOf("meta-");
                case NONE, CHAIN, NEW_INCARNATION -> operation -> false;
            };
        }

        ChainRule rule() {
            return switch (this) {
                case CHAIN -> new Unchained.NoChain();
                case NEW_INCARNATION ->
                        new ChainRule() {
                            @Override
                            long nextIncarnation(long incarnation) {
                                return 1;
                            }
                        };
                default -> new ChainRule();
            };
        }

        private static Predicate<DiskOperation> forceOf(String prefix) {
            return operation ->
                    operation instanceof DiskOperation.Force
                            && nameOf(operation).startsWith(prefix);
        }
    }

    /**
     * Matches the directory fsync that follows the rename of a file to a name with the given
     * prefix.
     */
    private static final class AfterRename implements Predicate<DiskOperation> {
        private final String prefix;
        private boolean isRenamed;

        AfterRename(String prefix) {
            this.prefix = prefix;
        }

        @Override
        public boolean test(DiskOperation operation) {
            boolean isAfter = isRenamed && operation instanceof DiskOperation.ForceDirectory;
            isRenamed =
                    operation instanceof DiskOperation.Rename rename
                            && rename.to().getFileName().toString().startsWith(prefix);
            return isAfter;
        }
    }

    private static String nameOf(DiskOperation operation) {
        return operation.path().getFileName().toString();
    }

    private static @Nullable String firstProblem(int seed, OmittedSafeguard fault) {
        Random random = new Random(seed);
        try {
            JournalRun run = run(DiskImage.EMPTY, fault, random, STEPS);
            List<DiskOperation> operations = run.operations();
            int[] cuts = random.ints(IMAGES_PER_RUN, 1, operations.size() + 1).sorted().toArray();
            PowerCut disk = new PowerCut(DiskImage.EMPTY);
            int done = 0;
            for (int cut : cuts) {
                while (done < cut) {
                    disk.apply(operations.get(done++));
                }
                String problem = verifyImage(disk.image(random), run, cut, fault, random);
                if (problem != null) {
                    return "seed " + seed + ", cut at " + cut + ": " + problem;
                }
            }
            return null;
        } catch (AssertionError | WaystationException e) {
            if (fault == OmittedSafeguard.NONE) {
                throw new AssertionError("seed " + seed, e);
            }
            return "seed " + seed + ": " + e;
        }
    }

    private static JournalRun run(
            DiskImage image, OmittedSafeguard fault, RandomGenerator random, int steps) {
        JournalRun run = new JournalRun(image, fault.dropped(), fault.rule(), random);
        for (int i = 0; i < steps; i++) {
            run.step();
        }
        return run;
    }

    /**
     * Verifies an image, continues writing to it, and verifies it again after a second power
     * failure. Returns the problem found, or null.
     */
    private static @Nullable String verifyImage(
            DiskImage image,
            JournalRun before,
            int cut,
            OmittedSafeguard fault,
            RandomGenerator random) {
        JournalRun run = new JournalRun(image, fault.dropped(), fault.rule(), random);
        String problem = run.compare(before.stepAt(cut));
        if (problem != null) {
            return problem;
        }
        run.append(1 + random.nextInt(2));
        if (random.nextBoolean()) {
            run.force();
        }
        run.reopen();
        for (int i = random.nextInt(5); i > 0; i--) {
            run.step();
        }
        run.reopen();
        PowerCut disk = new PowerCut(image);
        int second = random.nextInt(run.operations().size() + 1);
        run.operations().subList(0, second).forEach(disk::apply);
        JournalRun last = run(disk.image(random), fault, random, 0);
        String again = last.compare(run.stepAt(second));
        return again == null ? null : "second cut at " + second + ": " + again;
    }
}
