package io.waystation.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.store.lmdb.powercut.DiskImage;
import io.waystation.store.lmdb.powercut.DiskOperation;
import io.waystation.store.lmdb.powercut.JavaCommand;
import io.waystation.store.lmdb.powercut.PowerCut;
import io.waystation.store.lmdb.powercut.StraceLog;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Simulates a simultaneous power failure of all members. Every acknowledged record must survive,
 * whichever unsynced writes the disks have kept. Requires {@code strace} and the permission to use
 * it.
 */
@Tag("full")
@Tag("storage")
@Execution(ExecutionMode.SAME_THREAD)
class RaftPowerCutTest {
    private static final int IMAGES = Integer.getInteger("powercut.raft.images", 20);

    /**
     * The number of post-crash disk images to check when a durability fault is injected. It must be
     * large enough to detect the fault regardless of the run's I/O pattern.
     */
    private static final int IMAGES_WITH_FAULT = 100;

    private static final long SEED = Long.getLong("powercut.seed", 1);
    private static final RaftTimes QUICK = new RaftTimes(300, 200, 600, 0);
    private static final int RECORDS = 200;
    private static final String LAST = "after the power cut";
    private static final int RECORDS_PER_LEADER = 25;

    @TempDir private static Path directory = Path.of("");

    private static final List<DiskOperation> operations = new ArrayList<>();
    private static String skipReason = "";

    @BeforeAll
    static void record() throws IOException, InterruptedException {
        skipReason = StraceLog.unavailableReason();
        if (!skipReason.isEmpty()) {
            System.out.println("Skipped: no power cuts of Raft groups, because " + skipReason);
            return;
        }
        Path disk = Files.createDirectory(directory.resolve("disk"));
        Path notes = Files.createFile(directory.resolve("notes"));
        Path trace = directory.resolve("trace");
        List<String> command = new ArrayList<>(StraceLog.COMMAND);
        command.addAll(List.of("-o", trace.toString()));
        command.addAll(JavaCommand.of(RaftPowerCutTest.class, disk.toString(), notes.toString()));
        assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor());
        StraceLog log = new StraceLog(disk, notes, DiskImage.EMPTY);
        log.read(trace);
        operations.addAll(log.operations());
    }

    /**
     * Runs the child process that {@code strace} records: a Raft group whose leader is partitioned
     * periodically. The arguments are the data directory and the file that lists the acknowledged
     * records.
     */
    public static void main(String[] arguments) throws IOException {
        RaftLogCluster members = new RaftLogCluster(Path.of(arguments[0]), QUICK);
        try (OutputStream notes = Files.newOutputStream(Path.of(arguments[1]))) {
            for (int i = 0; i < RECORDS; i++) {
                members.write(record(i));
                notes.write((record(i) + "\n").getBytes(StandardCharsets.US_ASCII));
                if (i % RECORDS_PER_LEADER == 0) {
                    members.all().forEach(member -> members.network().heal(member.id()));
                    members.network().partition(members.leader().id());
                }
            }
        }
        Runtime.getRuntime().halt(0);
    }

    @Test
    void acknowledgedRecordsSurvivePowerCutOfAllMembers() throws IOException {
        assertEquals("", firstProblem(IMAGES, operation -> false));
    }

    @Test
    void detectsMissingFsync() throws IOException {
        assertNotEquals("", firstProblem(IMAGES_WITH_FAULT, RaftPowerCutTest::isJournalFsync));
    }

    private static boolean isJournalFsync(DiskOperation operation) {
        return operation instanceof DiskOperation.Force
                && operation.path().getFileName().toString().startsWith("journal-");
    }

    /**
     * Simulates power failures after randomly chosen disk operations, using a fixed seed, and
     * checks recovery from each resulting disk image.
     *
     * @return a description of the first failure, or an empty string if the group recovered exactly
     *     the expected records from every image
     */
    private static String firstProblem(int images, Predicate<DiskOperation> dropped)
            throws IOException {
        assumeTrue(skipReason.isEmpty(), skipReason);
        Path disk = directory.resolve("disk");
        Path left = Files.createTempDirectory(directory, "left");
        PowerCut power = PowerCut.underLmdb(DiskImage.EMPTY, dropped);
        int acknowledged = 0;
        int done = 0;
        int[] cuts = new Random(SEED).ints(1, operations.size()).distinct().limit(images).toArray();
        Arrays.sort(cuts);
        for (int cut : cuts) {
            for (DiskOperation operation : operations.subList(done, cut)) {
                power.apply(operation);
                acknowledged += operation instanceof DiskOperation.Note ? 1 : 0;
            }
            done = cut;
            Path image = left.resolve("cut-" + cut);
            power.image(new Random(SEED + cut)).writeTo(disk, image);
            String problem = problem(image, acknowledged);
            if (!problem.isEmpty()) {
                return "seed " + SEED + ", cut at " + cut + ": " + problem;
            }
        }
        assertTrue(acknowledged > RECORDS / 2, acknowledged + " records");
        return "";
    }

    /**
     * Starts a Raft group on the given disk images and checks that it has the acknowledged records
     * and at most one more. Returns a description of the failure, or an empty string on success.
     */
    private static String problem(Path disks, int acknowledged) {
        try (RaftLogCluster members = new RaftLogCluster(disks, QUICK)) {
            members.write(LAST);
            List<String> found = members.leader().applied().stream().distinct().toList();
            boolean isComplete =
                    Stream.of(acknowledged, acknowledged + 1)
                            .anyMatch(count -> found.equals(records(count)));
            return isComplete && members.failures().isEmpty()
                    ? ""
                    : "%s were acknowledged, there are %s; %s"
                            .formatted(acknowledged, found, members.failures());
        } catch (AssertionError | RuntimeException failed) {
            return failed.toString();
        }
    }

    private static List<String> records(int count) {
        return Stream.concat(
                        IntStream.range(0, count).mapToObj(RaftPowerCutTest::record),
                        Stream.of(LAST))
                .toList();
    }

    private static String record(int number) {
        return "record " + number;
    }
}
