package io.waystation.simulation.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.store.BackupSettings;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.site.SiteNodes;
import io.waystation.spi.WaystationException;
import io.waystation.system.server.SeaweedServer;
import io.waystation.system.server.TinyProxy;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Backs up a node to buckets that fail, or that have rules of their own. */
@Tag("full")
@Tag("backup")
@Execution(ExecutionMode.CONCURRENT)
final class BucketBackupsTest {
    private static final String PATH = "/cluster-backups";
    private static final String SECRET_KEY = "secret-of-the-bucket";
    private static final String PASSPHRASE = "口令，of the cluster backups";

    @AutoClose private final MockBucket bucket = new MockBucket();
    @AutoClose private final SiteNodes nodes;
    private final Path directory;
    private final NodeApi api;

    BucketBackupsTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        nodes = new SiteNodes(directory);
        nodes.startStandalone("a1");
        api = nodes.administrator("a1");
    }

    @Test
    void aNodeBackupNeedsThePassphraseOfTheClusterBackups() throws Exception {
        schedule(Map.of("passphrase", PASSPHRASE));
        Path file = backUpNode();

        String refusal =
                assertThrows(WaystationException.class, () -> BackupSettings.read(file, ""))
                        .getMessage();
        assertTrue(refusal.contains("add --passphrase-file"), refusal);
        assertTrue(BackupSettings.read(file, PASSPHRASE).values().toString().contains(SECRET_KEY));
    }

    @Test
    void noUnencryptedBackupHoldsTheCredentialsOfAService() throws Exception {
        api.post("/settings", Map.of("MAIL_PASSWORD", "secret-of-the-relay"));
        schedule(Map.of());
        assertEquals("DONE", backUp().path("state").asText());
        byte[] manifest = object("/backups/");
        String state =
                new String(manifest, StandardCharsets.UTF_8)
                        .replaceFirst("(?s).*\"controller\":\\{\"name\":\"([^\"]+).*", "$1");

        for (BackupSettings saved :
                List.of(
                        BackupSettings.read(backUpNode(), ""),
                        BackupSettings.decode("", object(state), ""))) {
            assertTrue(saved.values().containsKey("account.admin"));
            assertFalse(saved.values().toString().contains("secret-of-the"));
        }
    }

    @Test
    void aRunOutlastsAnOutage() throws Exception {
        schedule(Map.of());
        AtomicInteger refused = new AtomicInteger();
        bucket.refusal =
                _ ->
                        bucket.objects.size() >= 2 && refused.incrementAndGet() <= 7
                                ? "503 SlowDown"
                                : "";

        JsonNode run = backUp();
        assertEquals("DONE", run.path("state").asText(), run::toString);
        assertTrue(refused.get() > 7);
    }

    @Test
    void aBucketThatIsNotFoundNamesTheAddressing() throws Exception {
        schedule(Map.of());
        bucket.refusal = _ -> "404 NoSuchBucket";

        String run = backUp().toString();

        assertTrue(run.contains("does not exist") && run.contains("--addressing"), run);
    }

    @Test
    void aStalledDownloadIsRepeated() throws Exception {
        schedule(Map.of());
        bucket.stallsOnce = true;

        JsonNode run = backUp();

        assertEquals("DONE", run.path("state").asText(), run::toString);
        assertFalse(bucket.stallsOnce);
    }

    @Test
    void theNextRunUsesWhatFailedOnesHaveUploaded() throws Exception {
        schedule(Map.of("passphrase", PASSPHRASE));
        bucket.refusal =
                request ->
                        MockBucket.isPut(request)
                                        && request.getRequestURI().getPath().contains("/backups/")
                                ? "400 ExpiredToken"
                                : "";
        assertEquals("FAILED", backUp().path("state").asText());
        Set<String> first = Set.copyOf(bucket.objects.keySet());
        assertEquals("FAILED", backUp().path("state").asText());
        bucket.refusal = _ -> "";

        JsonNode run = backUp();
        assertEquals("DONE", run.path("state").asText(), run::toString);
        assertTrue(run.path("bytesAdded").asLong() < run.path("bytes").asLong() / 2, run::toString);
        nodes.await(
                "the deletion of unused leftovers",
                () -> !bucket.objects.keySet().containsAll(first));
        assertTrue(first.stream().anyMatch(bucket.objects::containsKey));
    }

    @Test
    void everyUploadHasTheChecksumThatObjectLockRequires() throws Exception {
        bucket.refusal =
                request ->
                        MockBucket.isPut(request)
                                        && MockBucket.header(request, "Content-MD5").isEmpty()
                                ? "400 InvalidRequest"
                                : "";
        schedule(Map.of());
        assertEquals("DONE", backUp().path("state").asText());
    }

    @Test
    void temporaryCredentialsAreEnteredOrRenewedInAFile() throws Exception {
        requireToken("entered");
        schedule(Map.of("sessionToken", "entered"));
        assertEquals("DONE", backUp().path("state").asText());
        assertFalse((api.get(PATH) + " " + api.get("/audit")).contains("entered"));

        requireToken("aws");
        assertTrue(backUp().path("message").asText().contains("renew"));
        Path file = Files.writeString(directory.resolve("credentials"), "secret-but-not-json");
        Map<String, String> fromFile =
                Map.of("accessKey", "", "secretKey", "", "credentialsFile", file.toString());
        SiteNodes.assertRefused("AccessKeyId", () -> schedule(fromFile));
        Files.writeString(
                file, "{\"AccessKeyId\":\"a\",\"SecretAccessKey\":\"s\",\"SessionToken\":\"aws\"}");
        schedule(fromFile);

        requireToken("oss");
        Files.writeString(
                file,
                "{\"Credentials\":{\"AccessKeyId\":\"a\",\"AccessKeySecret\":\"s\",\"SecurityToken\":\"oss\"}}");
        assertEquals("DONE", backUp().path("state").asText());
    }

    @Test
    void theAddressingStyleIsDetectedOrSet() throws Exception {
        api.put("/outbound", Map.of("proxy", bucket.url()));
        schedule(Map.of("endpoint", "http://backup.store.test"));
        assertEquals("DONE", backUp().path("state").asText());
        schedule(Map.of("endpoint", "http://backup.store.test", "addressing", "path"));

        bucket.virtualHost = "backup.store.test";
        bucket.refusal =
                request ->
                        MockBucket.header(request, "Host").equals(bucket.virtualHost)
                                ? ""
                                : "403 SecondLevelDomainForbidden";
        schedule(Map.of("endpoint", "http://backup.store.test"));
        schedule(Map.of("endpoint", "http://store.test"));
        assertEquals("DONE", backUp().path("state").asText());
        schedule(Map.of("endpoint", "http://store.test", "addressing", "virtual"));
        SiteNodes.assertRefused(
                "addressing style",
                () -> schedule(Map.of("endpoint", "http://store.test", "addressing", "path")));
        SiteNodes.assertRefused("host name", () -> schedule(Map.of("addressing", "virtual")));
    }

    @Test
    void oldBackupsArePrunedInARealLockedBucketBehindAProxy() throws Exception {
        try (SeaweedServer s3 = SeaweedServer.start(directory.resolve("s3"));
                TinyProxy proxy = new TinyProxy(directory.resolve("proxy"))) {
            s3.createLockedBucket("backup");
            api.put(
                    "/outbound",
                    Map.of(
                            "proxy",
                            proxy.url(),
                            "user",
                            TinyProxy.USER,
                            "password",
                            TinyProxy.PASSWORD,
                            "authorities",
                            Files.readString(s3.caFile())));
            schedule(
                    Map.of(
                            "endpoint",
                            s3.tlsEndpoint(),
                            "accessKey",
                            SeaweedServer.ACCESS_KEY,
                            "secretKey",
                            SeaweedServer.SECRET_KEY));
            for (JsonNode run : List.of(backUp(), backUp())) {
                assertEquals("DONE", run.path("state").asText(), run::toString);
            }
            nodes.await(
                    "one backup",
                    () -> api.post("/restore/backups", Map.of()).path("backups").size() == 1);

            proxy.kill();
            SiteNodes.assertRefused("proxy", () -> api.post("/restore/backups", Map.of()));
        }
    }

    private void requireToken(String token) {
        bucket.refusal =
                request ->
                        MockBucket.header(request, "X-Amz-Security-Token").equals(token)
                                ? ""
                                : "400 ExpiredToken";
    }

    private byte[] object(String partOfKey) {
        return bucket.objects.entrySet().stream()
                .filter(each -> each.getKey().contains(partOfKey))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    private JsonNode schedule(Map<String, String> fields) {
        api.post("/settings", Map.of("BACKUP_ENCRYPTION", "optional"));
        Map<String, Object> request = new HashMap<>(Map.of("intervalMinutes", 0, "keep", 1));
        request.putAll(Map.of("location", "s3://backup", "endpoint", bucket.url()));
        request.putAll(Map.of("region", "us-east-1", "accessKey", "a", "secretKey", SECRET_KEY));
        request.putAll(fields);
        return api.put(PATH + "/schedule", request);
    }

    private JsonNode backUp() throws Exception {
        api.post(PATH, Map.of());
        nodes.await(
                "the end of the run",
                () -> !api.get("/operations").findValuesAsText("state").contains("RUNNING"));
        JsonNode runs = api.get(PATH).path("runs");
        return runs.get(runs.size() - 1);
    }

    private Path backUpNode() throws Exception {
        Path backup = directory.resolve("export");
        api.post("/backups", Map.of("to", backup.toString()));
        nodes.await(
                "the backup", () -> api.get("/backups").findValuesAsText("state").contains("DONE"));
        return backup.resolve(BackupSettings.IN_BACKUP);
    }
}
