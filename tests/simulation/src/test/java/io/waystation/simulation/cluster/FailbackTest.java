package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.replica.verify.ReplicaVerifier;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.site.SeedingProgress;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.DiskImage;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Tests that a former primary, site a, is seeded with only the records that it lacks. */
@Execution(ExecutionMode.CONCURRENT)
class FailbackTest {
    private static final GroupName GROUP = LinkedSite.GROUP;
    private static final int BODY_BYTES = 100_000;

    /** The number of messages after which the store starts its next segment. */
    private static final int PER_SEGMENT = 11;

    private static final long SEGMENT_BYTES = PER_SEGMENT * BODY_BYTES;
    private static final int LOST = 2;
    private static final String BANDWIDTH = "bandwidth.bytesPerSecond";

    @TempDir Path directory;
    private final Random random = new Random(1);
    private final Map<Long, String> expected = new TreeMap<>();

    private TwoSites sites;

    @AfterEach
    void close() throws IOException {
        sites.close();
    }

    @Test
    void onlyTheStateAndTheRecordsAfterTheForkCrossTheLink() throws Exception {
        startAndFill("single", "single", 3);
        failOver();
        Path sealed = segmentFile(sites.a.nodes.getFirst(), 0);
        Object inode = Files.getAttribute(sealed, "unix:ino");
        long before = sites.relayedBytes();

        SeedingProgress progress = failBack();

        assertTrue(sites.relayedBytes() - before < SEGMENT_BYTES, "bytes on the link");
        assertTransferred(progress, 0);
        assertEquals(inode, Files.getAttribute(sealed, "unix:ino"), "the segment is linked");
        assertEqualSites();
    }

    @ParameterizedTest
    @CsvSource({"sync,raft", "raft,single"})
    @Tag("full")
    @Tag("dr")
    void eachReplicaReusesItsOwnSegments(String atA, String atB) throws Exception {
        startAndFill(atA, atB, 3);
        failOver();
        Map<Path, Object> inodes = new TreeMap<>();
        for (NodeId node : sites.a.nodes) {
            inodes.put(segmentFile(node, 0), Files.getAttribute(segmentFile(node, 0), "unix:ino"));
        }

        assertTransferred(failBack(), 0);

        for (Map.Entry<Path, Object> file : inodes.entrySet()) {
            assertEquals(file.getValue(), Files.getAttribute(file.getKey(), "unix:ino"));
        }
        assertEqualSites();
    }

    @ParameterizedTest
    @CsvSource({"single,0,0,1", "sync,0,1,1", "raft,0,1,1", "sync,2,1,0"})
    @Tag("full")
    @Tag("dr")
    void aDamagedSegmentIsFetched(String strategy, int node, int segment, int fromPrimary)
            throws Exception {
        startAndFill(strategy, "single", 1);
        // A restart writes a frame without a record, which a fetched segment has at another index.
        sites.a.stop();
        sites.a.start();
        fill(sites.a, 3);
        failOver();
        Path file = segmentFile(sites.a.nodes.get(node), segment);
        try (RandomAccessFile data = new RandomAccessFile(file.toFile(), "rw")) {
            data.seek(data.length() / 2);
            data.write("damage".repeat(20).getBytes(StandardCharsets.US_ASCII));
        }

        assertTransferred(failBack(), fromPrimary);
        assertEqualSites();
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aSecondFailbackKeepsTheOffsetGapOfTheFirst() throws Exception {
        startAndFill("single", "single", 1);
        failOver();
        failBack();
        sites.a.link().switchover(GROUP, "a");
        fill(sites.a, 1);
        failOver();

        assertTransferred(failBack(2 * LOST), 0);
        assertEqualSites();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    @Tag("full")
    @Tag("dr")
    void retentionMayHaveTrimmedEitherSiteAfterTheFork(String trimmed) throws Exception {
        startAndFill("single", "single", 4);
        sites.b.stop();
        if (trimmed.equals("a")) {
            trim(sites.a);
        }
        sites.b.startBrokers();
        failOver();
        if (trimmed.equals("b")) {
            trim(sites.b);
            long first = sites.b.minOffset();
            expected.keySet().removeIf(offset -> offset < first);
        }

        SeedingProgress progress = failBack();

        assertTrue(progress.reusedBytes() > SEGMENT_BYTES, progress.toString());
        assertEquals(trimmed.equals("a"), progress.transferredBytes() > SEGMENT_BYTES);
        assertEqualSites();
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aPrimaryThatHoldsRecordsForItsMirrorSeedsIt() throws Exception {
        startAndFill("single", "single", 2);
        failOver();
        sites.b.stopLinks();
        sites.configure("mode", "sync");
        sites.configure("mirrorLoss", "refuse");
        sites.b
                .replica(sites.b.master())
                .authority()
                .requireMirror(sites.b.status().epoch().number())
                .get(1, TimeUnit.MINUTES);
        assertNotEquals(ResponseCode.SUCCESS, sites.b.trySend("held").code());
        assertTrue(sites.b.status().exposed().position() < sites.b.status().committed().position());
        expected.put(Collections.max(expected.keySet()) + 1, "held");
        sites.b.startLinks();

        assertTransferred(failBack(), 0);
        assertEqualSites();
    }

    /** Runs a primary without the link until retention has deleted its first segment. */
    private void trim(LinkedSite site) throws Exception {
        Path first = segmentFile(site.nodes.getFirst(), 0);
        var linked = site.configuration;
        site.stop();
        site.retention = new GroupSetup.Retention(0, 3 * SEGMENT_BYTES, 100);
        site.configure(configuration -> configuration.unpaired());
        site.startBrokers();
        sites.await("a deleted segment", () -> Files.notExists(first));
        site.stop();
        site.retention = GroupSetup.Retention.FOREVER;
        site.configure(_ -> linked.with("startupWaitMs", "0"));
        site.start();
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aCrashAfterAnyStepResumes() throws Exception {
        startAndFill("single", "single", 2);
        failOver();
        interruptSeeding();
        NodeId node = sites.a.nodes.getFirst();
        Path snapshot = sites.b.replica(sites.b.master()).source().createSnapshot();
        boolean isComplete = false;
        for (int steps = 0; !isComplete; steps++) {
            restartWithoutLinks();
            MirrorSeed seed = sites.a.replica(node).seed();
            seed.begin();
            Files.createDirectory(seed.directory().resolve("state"));
            for (String file : List.of("state/data.mdb", "snapshot")) {
                Files.copy(snapshot.resolve(file), seed.directory().resolve(file));
            }
            DiskImage download;
            try (SnapshotLog source = seed.readSnapshot(snapshot);
                    SnapshotAssembly assembly =
                            seed.assemble(source, SnapshotAssembly.Numbering.LOCAL).orElseThrow()) {
                for (int i = 0; i < steps && !isComplete; i++) {
                    isComplete = assembly.step();
                }
                // Closing the assembly cleans up, which a crash would not.
                download = DiskImage.of(seed.directory());
            }
            download.writeTo(seed.directory());
        }
        sites.a.replica(node).seed().stage(1);
        restartWithoutLinks();
        sites.a.replica(node).seed().retire();
        sites.a.kill();
        sites.a.configure(BANDWIDTH, 0);

        assertEquals(SeedingProgress.NONE, failBack(), "nothing is downloaded again");
        assertEqualSites();
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void onlyTheRecordsThatAreNotLinkedNeedDiskSpace() throws Exception {
        startAndFill("single", "single", 3);
        failOver();
        fill(sites.b, 2);
        interruptSeeding();
        Path snapshot = sites.b.replica(sites.b.master()).source().createSnapshot();
        restartWithoutLinks();
        MirrorSeed seed = sites.a.replica(sites.a.nodes.getFirst()).seed();
        seed.begin();
        try (SnapshotLog source = seed.readSnapshot(snapshot);
                SnapshotAssembly assembly =
                        seed.assemble(source, SnapshotAssembly.Numbering.LOCAL).orElseThrow()) {
            assertEquals(5, assembly.totalBytes() / SEGMENT_BYTES);
            assertEquals(2, assembly.unwrittenBytes() / SEGMENT_BYTES);
        }
    }

    private void restartWithoutLinks() throws IOException {
        sites.a.kill();
        sites.a.startBrokers();
        sites.await("the stale log", () -> sites.a.status().role() == SiteRole.STALE);
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void anInterruptedDownloadKeepsItsCompleteSegments() throws Exception {
        startAndFill("single", "single", 1);
        failOver();
        fill(sites.b, 5);
        sites.a.configure(BANDWIDTH, SEGMENT_BYTES);
        sites.a.start();
        sites.await(
                "a part of the download",
                () -> sites.b.state().seeding().transferredBytes() > 3 * SEGMENT_BYTES);
        sites.a.kill();
        sites.a.configure(BANDWIDTH, 0);

        SeedingProgress progress = failBack();

        assertTrue(progress.reusedBytes() > 2 * SEGMENT_BYTES, progress.toString());
        assertEqualSites();
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aFailoverDuringTheDownloadContinuesWithTheOldStore() throws Exception {
        startAndFill("single", "single", 2);
        Map<Long, String> mirrored = new TreeMap<>(expected);
        failOver();
        fill(sites.b, 4);
        sites.a.configure(BANDWIDTH, SEGMENT_BYTES / 4);
        sites.a.start();
        sites.await("linked segments", () -> sites.a.state().seeding().reusedBytes() > 0);
        sites.b.stop();

        sites.a.link().failover(GROUP, "a");

        Map<Long, String> kept = sites.a.read();
        assertTrue(kept.entrySet().containsAll(mirrored.entrySet()));
        assertEquals(mirrored.size() + LOST, kept.size());
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void recordsThatARestoredPrimaryLacksAreNotReused() throws Exception {
        startAndFill("single", "single", 2);
        Backup backup = sites.b.backUp("backup");
        Map<Long, String> backedUp = new TreeMap<>(expected);
        fill(sites.a, 2);
        failOver();
        interruptSeeding();
        sites.b.stop();
        Directories.delete(sites.b.directory(sites.b.nodes.getFirst()));
        sites.b.restore(backup, 0);
        sites.b.start();
        sites.b.link().failover(GROUP, "b");
        expected.clear();
        expected.putAll(backedUp);
        expected.putAll(sites.b.send("restored", 3));
        sites.a.configure(BANDWIDTH, 0);

        sites.a.start();
        sites.awaitMirrored();

        assertTrue(sites.a.state().seeding().reusedBytes() > SEGMENT_BYTES);
        assertEquals(1, sites.a.retained(sites.a.nodes.getFirst()).size());
        assertEqualSites();
    }

    /** Runs site a until its log is stale, and kills it before it has the snapshot. */
    private void interruptSeeding() throws IOException {
        sites.a.configure(BANDWIDTH, 1);
        sites.a.start();
        sites.await("the download", () -> sites.a.state().seeding().totalBytes() > 0);
        sites.a.kill();
    }

    private void startAndFill(String atA, String atB, int segments) throws Exception {
        create(atA, atB);
        sites.start();
        fill(sites.a, segments);
    }

    /** Creates sites that flush after each large message, with other segment sizes on each node. */
    private void create(String atA, String atB) throws IOException {
        sites = new TwoSites(directory, atA, atB);
        for (LinkedSite site : List.of(sites.a, sites.b)) {
            site.storeSettings =
                    node ->
                            Map.of(
                                    "store.lmdb.bytes",
                                    64L << 10,
                                    "store.segment.bytes",
                                    (1L << 20)
                                            + (site == sites.a ? site.nodes.indexOf(node) : 1)
                                                    * (long) BODY_BYTES);
        }
    }

    /** Sends enough to fill segments and start one more. */
    private void fill(LinkedSite primary, int segments) throws Exception {
        expected.putAll(primary.send("ready", 1));
        send(primary, segments * PER_SEGMENT + 3);
        if (primary == sites.a) {
            sites.awaitMirrored();
            for (NodeId node : sites.a.nodes) {
                sites.await(
                        "a sealed segment",
                        () ->
                                Files.exists(
                                        sites.a
                                                .directory(node)
                                                .resolve("segments/0000000000000000/sealed")));
            }
        }
    }

    private void send(LinkedSite primary, int count) throws Exception {
        try (RawClient client = new RawClient(primary.status().address())) {
            for (int i = 0; i < count; i++) {
                byte[] noise = new byte[BODY_BYTES / 4 * 3];
                random.nextBytes(noise);
                String body = Base64.getEncoder().encodeToString(noise);
                RemotingCommand response =
                        client.send(TwoSites.TOPIC, body, "KEYS\u0001key" + i + "\u0002");
                assertEquals(ResponseCode.SUCCESS, response.code());
                expected.put(RawClient.offset(response), body);
            }
        }
    }

    /** Kills site a with messages that site b lacks, and promotes site b. */
    private void failOver() throws Exception {
        sites.b.stopLinks();
        sites.a.send("lost", LOST);
        sites.a.kill();
        sites.b.startLinks();
        sites.b.link().failover(GROUP, "b");
        expected.putAll(sites.b.send("later", 3));
    }

    private SeedingProgress failBack() {
        return failBack(LOST);
    }

    private SeedingProgress failBack(int quarantined) {
        sites.a.start();
        sites.awaitMirrored();
        for (NodeId node : sites.a.nodes) {
            assertEquals(quarantined, sites.a.quarantined(node));
            assertEquals(List.of(), sites.a.retained(node));
            assertFalse(Files.exists(sites.a.directory(node).resolveSibling(GROUP + ".dr/own")));
        }
        SeedingProgress progress = sites.b.state().seeding();
        assertEquals(progress.totalBytes(), progress.reusedBytes() + progress.transferredBytes());
        return progress;
    }

    private static void assertTransferred(SeedingProgress progress, int segments) {
        assertEquals(segments, progress.transferredBytes() / SEGMENT_BYTES, progress.toString());
        assertTrue(
                progress.transferredBytes() % SEGMENT_BYTES < SEGMENT_BYTES / 2
                        && progress.reusedBytes() > 2 * SEGMENT_BYTES,
                progress.toString());
    }

    /** Makes site a the primary, and compares what its clients and its stores return. */
    private void assertEqualSites() throws Exception {
        sites.a.link().switchover(GROUP, "a");
        expected.putAll(sites.a.send("back", 3));
        sites.awaitMirrored();
        assertTrue(expected.equals(sites.a.read()), "site a has exactly the expected messages");
        assertFalse(sites.a.alarms().contains(ReplicaVerifier.ALARM));
        sites.a.stop();
        sites.b.stop();
        StoreContent other = StoreContent.of(sites.b.directory(sites.b.nodes.getFirst()));
        StoreContent first = StoreContent.of(sites.a.directory(sites.a.nodes.getFirst()));
        for (NodeId node : sites.a.nodes) {
            StoreContent content = StoreContent.of(sites.a.directory(node));
            assertEquals(other.messages(), content.messages());
            content.assertSameFrames(first);
        }
    }

    private Path segmentFile(NodeId node, int ordinal) {
        Path store = (sites.a.nodes.contains(node) ? sites.a : sites.b).directory(node);
        return Directories.list(store.resolve("segments")).get(ordinal).resolve("data.mdb");
    }
}
