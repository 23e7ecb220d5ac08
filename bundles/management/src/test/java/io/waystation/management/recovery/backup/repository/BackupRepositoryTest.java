package io.waystation.management.recovery.backup.repository;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSink;
import io.waystation.management.ManagementException;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

final class BackupRepositoryTest {
    private static final String CLUSTER = "cluster-a";
    private static final String PASSPHRASE = "fixture passphrase";
    private static final String GROUP = "g1";

    @TempDir Path root;
    @TempDir Path scratch;

    @Test
    void aLocationMayBeQuoted() {
        assertEquals(
                BackupTarget.directory(Path.of("/mnt/backups")),
                new BackupTarget(" \"/mnt/backups\" ", "", "", "", "", "", "", "", "", ""));
    }

    @Test
    void aPassphraseDoesNotDependOnHowItWasTyped() {
        BackupTarget target = BackupTarget.directory(Path.of("/backups"));
        assertEquals(
                target.withPassphrase("caf\u00e9 au lait"),
                target.withPassphrase("cafe\u0301\u00a0au lait\u00a0"));
        assertThrows(ManagementException.class, () -> target.withPassphrase("U\0T\0F\0"));
    }

    @Test
    void unchangedFilesAreStoredOnceAndOutliveTheirFirstBackup() throws IOException {
        byte[] large = new byte[BlobStream.BLOB_BYTES_MAX + 1];
        new Random(1).nextBytes(large);
        Series series = series(CLUSTER, "");
        backUp(series, 1, true, large, bytes("old"));
        ClusterBackup second = backUp(series, 2, true, large, bytes("newer"), new byte[0]);
        assertEquals(5, second.groups().getFirst().bytesAdded());

        Pruning.plan(series, run(2), 1).execute();
        assertEquals(List.of(run(2)), series.runs());
        assertEquals(2, series.names("data").filter(name -> name.startsWith(run(1))).count());
        Path copy = download("", second);
        assertArrayEquals(large, Files.readAllBytes(copy.resolve("d/0")));
        assertEquals("newer", Files.readString(copy.resolve("d/1")));
        assertEquals(0, Files.size(copy.resolve("d/2")));
    }

    @Test
    void pruningKeepsTheAttachmentsOfAKeptBackup() throws IOException {
        Series series = series(CLUSTER, "");
        BlobStream stream = series.newBlobs(run(1));
        stream.write(bytes("plugins"));
        List<Blob> blobs = stream.finish();
        series.complete(
                run(1),
                "C",
                1,
                List.of(upload(series, 1, true, bytes("a"))),
                List.of(),
                bytes("controller"),
                blobs);

        Pruning.plan(series, run(2), 1).execute();

        assertArrayEquals(bytes("plugins"), series.read(blobs.getFirst()).orElseThrow());
    }

    @Test
    void damageToTheBaseDoesNotSpread() throws IOException {
        Series series = series(CLUSTER, "");
        ClusterBackup first = backUp(series, 1, true, bytes("segment"));
        Files.writeString(fileOf(series, first, 0), "sigment");
        ClusterBackup second = backUp(series, 2, true, bytes("segment"));
        assertEquals("segment", Files.readString(download("", second).resolve("d/0")));
        assertFails("missing or damaged", () -> download("", first));
    }

    @Test
    void pruningRemovesLeftoversButNothingOfTheCurrentRunOrOfAnotherCluster() throws IOException {
        Series series = series(CLUSTER, "");
        Series other = series("cluster-b", "");
        ClusterBackup foreign = backUp(other, 1, true, bytes("foreign"));
        Blob leftover = series.add(run(1), bytes("interrupted"));
        backUp(series, 2, true, bytes("kept"));
        Blob running = series.add(run(3), bytes("running"));
        Pruning.plan(series, run(3), 1).execute();
        assertEquals(Optional.empty(), series.read(leftover));
        assertTrue(series.read(running).isPresent());
        assertEquals("foreign", Files.readString(download("", foreign).resolve("d/0")));
        assertEquals(2, open("").list().backups().size());
    }

    @Test
    void unconfirmedAndBrokenBackupsNeverDisplaceTheLastGoodOne() throws IOException {
        Series series = series(CLUSTER, "");
        ClusterBackup good = backUp(series, 1, true, bytes("good"));
        Files.delete(fileOf(series, backUp(series, 2, true, bytes("lacks a blob")), 0));
        backUp(series, 3, true, bytes("lacks a manifest"));
        Files.writeString(root.resolve(CLUSTER + "/backups/" + run(3)), "damaged");
        backUp(series, 4, false, bytes("unconfirmed"));
        backUp(series, 5, false, bytes("unconfirmed again"));
        Pruning.plan(series, run(5), 1).execute();
        assertEquals(List.of(run(5), run(3), run(2), run(1)), series.runs());
        assertEquals("good", Files.readString(download("", good).resolve("d/0")));
        assertEquals(1, open("").list().unreadable().size());
    }

    @Test
    void aBackupWithAWarningIsKeptWhileItHasAGroupsNewestConfirmedCopy() throws IOException {
        Series series = series(CLUSTER, "");
        complete(series, 1, upload(series, 1, true, bytes("older")), "Lacks g2.");
        ClusterBackup partial =
                complete(series, 2, upload(series, 2, true, bytes("good")), "Lacks g2.");
        backUp(series, 3, false, bytes("unconfirmed"));
        Pruning.plan(series, run(3), 1).execute();
        assertEquals(List.of(run(3), run(2)), series.runs());
        assertEquals("good", Files.readString(download("", partial).resolve("d/0")));
    }

    @Test
    void deletingASeriesNeedsNoPassphraseAndSparesAllOtherFiles() throws IOException {
        backUp(series(CLUSTER, ""), 1, true, bytes("kept"));
        Series old = series("cluster-b", "");
        backUp(old, 2, true, bytes("old"));
        Files.move(root.resolve("cluster-b"), root.resolve("cluster-b.0123456789abcdef"));
        Path unrelated = Files.createDirectories(root.resolve("node/data")).resolve("file");
        Files.writeString(unrelated, "no backup");
        StoredSeries kept = new StoredSeries(CLUSTER, false, 1, run(1));
        StoredSeries encrypted = new StoredSeries("cluster-b.0123456789abcdef", true, 1, run(2));
        assertEquals(List.of(kept, encrypted), open("").listSeries());

        for (String name : List.of("node", "..", "")) {
            assertFails("backup series", () -> open("").deleteSeries(name));
        }
        open("").deleteSeries(encrypted.name());
        assertEquals(List.of(kept), open("").listSeries());
        assertTrue(Files.exists(unrelated));
    }

    @Test
    void aManifestOfANewerReleaseHidesNoOtherBackup() throws IOException {
        ClusterBackup own = backUp(series(CLUSTER, ""), 1, true, bytes("own"));
        new DirectoryStore(root)
                .put("cluster-b/backups/" + run(2), bytes("waystation-cluster-backup 2\nhash\n{}"));
        BackupRepository.Listing listing = open("").list();
        assertEquals(List.of(own), listing.backups());
        assertTrue(listing.unreadable().getFirst().toString().contains("newer release"));
    }

    @Test
    void aManifestWithAFalseNameOrSizeIsDamaged() throws IOException {
        Series series = series(CLUSTER, "");
        ClusterBackup backup = backUp(series, 1, true, bytes("1234567"));
        rewriteManifest(backup, "\"bytes\":7,", "\"bytes\":1,");
        assertFails("missing or damaged", () -> download("", backup));
        for (List<String> edit :
                List.of(
                        List.of("\"g1\"", "\"../g1\""),
                        List.of("\"isEncrypted\":false", "\"isEncrypted\":true"))) {
            rewriteManifest(backup, edit.getFirst(), edit.getLast());
            assertEquals(Optional.empty(), series.manifest(run(1)));
        }
    }

    private void rewriteManifest(ClusterBackup backup, String from, String to) throws IOException {
        String json = new String(Series.json(backup), StandardCharsets.UTF_8).replace(from, to);
        Files.writeString(
                root.resolve(CLUSTER + "/backups/" + backup.run()),
                "waystation-cluster-backup 1\n" + Sha256.hex(bytes(json)) + "\n" + json);
    }

    @Test
    void theBucketLeavesTheEndpointsHostOnlyIfTheClientPutsItBack() {
        assertEquals(
                new BucketAddress("https://s3.example.com", true),
                BucketAddress.of(bucket("s3://backups", "https://backups.s3.example.com"))
                        .getFirst());
        for (BackupTarget target :
                List.of(
                        bucket("s3://my.backups", "https://my.backups.example.com"),
                        bucket("s3://127", "http://127.0.0.1"))) {
            assertEquals(
                    List.of(new BucketAddress(target.endpoint(), false)), BucketAddress.of(target));
        }
    }

    @Test
    void aTargetHasTheFieldsOfFeatureLevel4OnlyIfTheyAreSet() throws IOException {
        String common =
                """
                {"location":"s3://bucket","endpoint":"https://s3.test","region":"r",\
                "accessKey":"%s","secretKey":"%<s","caCertificate":"","passphrase":""%s}\
                """;
        for (String stored :
                List.of(
                        common.formatted("k", ""),
                        common.formatted("k", ",\"addressing\":\"path\",\"sessionToken\":\"t\""),
                        common.formatted("", ",\"credentialsFile\":\"/f\""))) {
            assertArrayEquals(
                    bytes(stored),
                    Series.json(JsonMappers.LENIENT.readValue(stored, BackupTarget.class)));
        }
    }

    @Test
    void aLatePlanSparesWhatALaterRunHasResumedAndDamageIsNotResumed() throws IOException {
        Series series = series(CLUSTER, "").resuming();
        Blob expired = series.add("20291230T000000Z", bytes("too old"));
        GroupCopy _ = upload(series, 1, true, bytes("uploaded"), bytes("damaged"));
        Files.writeString(
                root.resolve(
                        CLUSTER
                                + "/data/"
                                + series.nameByContent(run(1), Sha256.hex(bytes("damaged")))),
                "demaged");
        Pruning late = Pruning.plan(series, run(2), 1);
        ClusterBackup resumed = backUp(series, 3, true, bytes("uploaded"), bytes("damaged"));

        late.execute();

        assertEquals("damaged".length(), resumed.groups().getFirst().bytesAdded());
        assertEquals("uploaded", Files.readString(download("", resumed).resolve("d/0")));
        assertEquals(Optional.empty(), series.read(expired));
    }

    private static ClusterBackup complete(
            Series series, int number, GroupCopy copy, String failure) {
        return series.complete(
                run(number),
                "C",
                number,
                List.of(copy),
                List.of(Text.plain(failure)),
                bytes("controller"),
                null);
    }

    @Test
    void aPlanThatIsExecutedLateSparesLaterBackups() throws IOException {
        Series series = series(CLUSTER, "");
        backUp(series, 1, true, bytes("shared"), bytes("returns"));
        backUp(series, 2, true, bytes("shared"));
        Pruning late = Pruning.plan(series, run(2), 1);
        ClusterBackup third = backUp(series, 3, true, bytes("shared"), bytes("returns"));
        late.execute();
        assertEquals("returns", Files.readString(download("", third).resolve("d/1")));
    }

    @Test
    void aBackupWithAMissingBlobGetsNoManifest() throws IOException {
        Series series = series(CLUSTER, "");
        GroupCopy copy = upload(series, 1, true, bytes("lost"));
        series.delete(
                "data/"
                        + series.index(copy)
                                .orElseThrow()
                                .blobs()
                                .findFirst()
                                .orElseThrow()
                                .name());
        assertFails(
                "are missing",
                () ->
                        series.complete(
                                run(1), "C", 1, List.of(copy), List.of(), bytes("state"), null));
        assertEquals(List.of(), series.runs());
    }

    @Test
    @Tag("full")
    @Tag("backup")
    void encryptionHidesAllContentAndDetectsTampering() throws IOException {
        Series series = series(CLUSTER, PASSPHRASE);
        ClusterBackup backup =
                backUp(series, 1, true, bytes("first message"), bytes("other message"));
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertFalse(content.matches("(?s).*(message|controller|sha256).*"), file::toString);
            }
        }
        assertEquals(
                "controller",
                new String(open(PASSPHRASE).controllerState(backup), StandardCharsets.UTF_8));
        for (String wrong : List.of("", "wrong passphrase")) {
            assertEquals(List.of(), open(wrong).list().backups());
            assertTrue(
                    open(wrong)
                            .list()
                            .unreadable()
                            .getFirst()
                            .toString()
                            .contains("another passphrase"));
            assertFails("another passphrase", () -> open(wrong).find(backup.id()));
        }

        Path manifest = root.resolve(series.name() + "/backups/" + run(1));
        Files.copy(manifest, manifest.resolveSibling(run(2)));
        assertEquals(List.of(backup), open(PASSPHRASE).list().backups());
        Path first = fileOf(series, backup, 0);
        byte[] intact = Files.readAllBytes(first);
        for (byte[] tampered :
                List.of(
                        Files.readAllBytes(fileOf(series, backup, 1)),
                        Arrays.copyOf(intact, intact.length - 1),
                        new byte[0])) {
            Files.write(first, tampered);
            assertFails("missing or damaged", () -> download(PASSPHRASE, backup));
        }
    }

    @Test
    void readsVersionOne() throws IOException {
        Properties objects = new Properties();
        try (InputStream in = getClass().getResourceAsStream("series-v1.properties")) {
            objects.load(in);
        }
        objects.forEach((key, value) ->
                new DirectoryStore(root)
                        .put((String) key, Base64.getDecoder().decode((String) value)));
        List<ClusterBackup> backups = open(PASSPHRASE).list().backups();
        assertEquals(
                List.of(false, true), backups.stream().map(ClusterBackup::isEncrypted).toList());
        for (ClusterBackup backup : backups) {
            assertEquals("fixture", Files.readString(download(PASSPHRASE, backup).resolve("d/0")));
            assertArrayEquals(bytes("controller"), open(PASSPHRASE).controllerState(backup));
        }
    }

    @Test
    void rejectsMalformedTargetsWithoutRevealingSecrets() {
        for (String location :
                List.of(
                        "",
                        "relative",
                        "s3://",
                        "s3://Upper",
                        "s3://bucket/../x",
                        "s3://key:hidden@bucket")) {
            assertFails("The location must be", () -> bucket(location, "https://127.0.0.1"));
        }
        for (String endpoint :
                List.of(
                        "",
                        "127.0.0.1",
                        "https://key:hidden@127.0.0.1",
                        "https://127.0.0.1/bucket",
                        "http://127.0.0.1:99999")) {
            assertFails("The endpoint must be", () -> bucket("s3://bucket", endpoint));
        }
        assertEquals("", bucket("s3://bucket/", "https://127.0.0.1").prefix());
        assertEquals("a/b/", bucket("s3://bucket/a/b", "https://127.0.0.1").prefix());
        assertFalse(bucket("s3://bucket", "https://127.0.0.1").toString().contains("hidden"));
    }

    private static BackupTarget bucket(String location, String endpoint) {
        return new BackupTarget(location, endpoint, "r", "key", "hidden", "", "hidden", "", "", "");
    }

    private static void assertFails(String expected, Runnable work) {
        String message = assertThrows(ManagementException.class, work::run).getMessage();
        assertTrue(message.contains(expected) && !message.contains("hidden"), message);
    }

    private BackupRepository open(String passphrase) {
        return BackupRepository.open(
                BackupTarget.directory(root).withPassphrase(passphrase), Outbound.NONE);
    }

    private Series series(String cluster, String passphrase) {
        return open(passphrase).series(cluster);
    }

    private static String run(int number) {
        return "20300101T00000" + number + "Z";
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private ClusterBackup backUp(Series series, int number, boolean isConfirmed, byte[]... files)
            throws IOException {
        return series.complete(
                run(number),
                "C",
                number,
                List.of(upload(series, number, isConfirmed, files)),
                List.of(),
                bytes("controller"),
                null);
    }

    private GroupCopy upload(Series series, int number, boolean isConfirmed, byte[]... files)
            throws IOException {
        GroupUpload upload =
                new GroupUpload(
                        series,
                        run(number),
                        series.runs().stream()
                                .findFirst()
                                .flatMap(series::manifest)
                                .flatMap(base -> base.group(GROUP)));
        for (int i = 0; i < files.length; i++) {
            assertEquals(
                    Sha256.hex(files[i]),
                    upload.add(
                            "d/" + i, Files.write(scratch.resolve("source"), files[i]), _ -> {}));
        }
        return upload.finish(
                new BackupSink.Result(
                        new BackupOrigin(
                                new NodeId("n1"),
                                new GroupName(GROUP),
                                "sync",
                                number,
                                isConfirmed),
                        number));
    }

    private Path fileOf(Series series, ClusterBackup backup, int blob) {
        return root.resolve(
                series.name()
                        + "/data/"
                        + series.index(backup.groups().getFirst())
                                .orElseThrow()
                                .blobs()
                                .toList()
                                .get(blob)
                                .name());
    }

    private Path download(String passphrase, ClusterBackup backup) {
        Path directory = scratch.resolve(UUID.randomUUID().toString());
        open(passphrase)
                .download(open(passphrase).find(backup.id()), GROUP, directory, (_, _) -> {});
        return directory;
    }
}
