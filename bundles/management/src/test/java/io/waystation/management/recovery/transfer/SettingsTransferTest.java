package io.waystation.management.recovery.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.internal.site.SharedSettings.Section;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.RestoredGroup;
import io.waystation.management.Change;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretFeature;
import io.waystation.management.security.acl.ClientUserMergeRules;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** Tests the transfer of users and settings between two standalone sites, and through a backup. */
final class SettingsTransferTest {
    private static final String USER = "secret  *=PUB ";
    private static final String ADMIN = "ADMINISTRATOR hash 0 0 1";

    private final List<Change> audited = new ArrayList<>();
    private final Site a;
    private final Site b;
    private long nowMs = 1_000;

    SettingsTransferTest(@TempDir Path homeA, @TempDir Path homeB) throws IOException {
        a = new Site(homeA.resolve("data"));
        b = new Site(homeB.resolve("data"));
    }

    private final class Site {
        final Path data;
        final NodeMetadata metadata;
        final KeyValueCache store;
        final SiteSettings link;

        Site(Path data) throws IOException {
            this.data = Files.createDirectory(data);
            metadata = NodeMetadata.standalone(data);
            store = metadata.store();
            link =
                    new SiteSettings(
                            store,
                            new MirroredSections(
                                    Optional.empty(), () -> SiteConfiguration.NONE, _ -> false),
                            audited::add,
                            () -> Instant.ofEpochMilli(nowMs++));
        }

        void put(String key, String value) {
            store.change(seen -> Map.of(key, value));
        }

        String get(String key) {
            return store.current().values().getOrDefault(key, "");
        }
    }

    @AfterEach
    void close() {
        a.metadata.close();
        b.metadata.close();
    }

    @Test
    void thePrimaryWinsTheFirstExchangeAndLaterChangesFollowBothWays() {
        a.put("client-user.shop", USER);
        a.put("certificate.a1", "local");
        b.put("client-user.stray", USER);
        exchange(a);
        assertEquals(
                List.of(USER, "", ""),
                List.of(
                        b.get("client-user.shop"),
                        b.get("client-user.stray"),
                        b.get("certificate.a1")));

        b.put("client-user.shop", "");
        a.put("setting.LAG_MIB", "5");
        exchange(a);
        assertEquals(
                List.of("", "5"), List.of(a.get("client-user.shop"), b.get("setting.LAG_MIB")));
        assertEquals(3, audited.size());
        assertFalse(audited.toString().contains("secret"));

        KeyValues settled = a.store.current();
        exchange(b);
        assertEquals(settled, a.store.current());
    }

    @Test
    void aSectionThatASiteCannotAdoptDoesNotBlockTheLaterSections() {
        a.put("client-user.shop", USER);
        a.put("client-certificates.mode", "required");
        a.link.merge(b.link.export(), true);

        List<Section> sections = new ArrayList<>(a.link.export());
        sections.replaceAll(section ->
                section.name().startsWith("CLIENT_USERS")
                        ? new Section(section.name(), 1, Map.of("", "unknown format"))
                        : section);

        WaystationException refusal =
                assertThrows(WaystationException.class, () -> b.link.merge(sections, false));
        assertEquals(WaystationException.Category.ERROR, refusal.category());
        assertEquals("required", b.get("client-certificates.mode"));
    }

    @Test
    void quotasFollowAndSurviveASiteThatDoesNotKnowThem() {
        a.put("quota.0", "SEND,shop,*,500,0,0");
        a.link.merge(
                b.link.export().stream().filter(each -> !each.name().equals("QUOTAS")).toList(),
                true);
        exchange(a);
        assertEquals("SEND,shop,*,500,0,0", b.get("quota.0"));
    }

    @Test
    void aRebuiltSiteDoesNotOverwriteTheOtherEvenAsPrimary() {
        a.put("access-control", "on");
        a.link.merge(b.link.export(), true);
        b.link.merge(List.of(), true);
        exchange(b);
        assertEquals(
                List.of("on", "on"), List.of(a.get("access-control"), b.get("access-control")));
    }

    @Test
    void accessControlWinsOverAConcurrentChoiceOfAnonymousAccess() {
        ClientUserMergeRules rules = new ClientUserMergeRules();
        assertEquals("on", rules.resolve("access-control", "on", "off"));
        assertEquals("on", rules.resolve("access-control", "off", "on"));
    }

    @Test
    void aLockoutNeitherFollowsNorIsLifted() {
        a.put("account.ann", ADMIN);
        exchange(a);
        b.put("account.ann", "ADMINISTRATOR hash 5 99 1");
        a.put("account.bob", ADMIN);
        exchange(a);
        assertEquals(
                List.of(ADMIN, ADMIN, "ADMINISTRATOR hash 5 99 1"),
                List.of(a.get("account.ann"), b.get("account.bob"), b.get("account.ann")));
    }

    @Test
    void theSitesShareTheCompanyCasButNotTheProxy() {
        a.put("outbound.authorities", "\"PEM\"");
        a.put("outbound.proxy.settings", "{}");
        exchange(a);
        assertEquals(
                List.of("\"PEM\"", ""),
                List.of(b.get("outbound.authorities"), b.get("outbound.proxy.settings")));
    }

    @Test
    void aRestoreKeepsOrReportsTheServicesThatAnUnencryptedBackupOmits() throws IOException {
        Path etc = Files.createDirectory(a.data.resolveSibling("etc"));
        Files.writeString(etc.resolve("waystation.properties"), "");
        a.put("sign-in.ldap.secret.0", "hidden".repeat(400));
        a.put("setting.MAIL_SERVER", "smtp://former");
        a.put("setting.MAIL_PASSWORD", "hidden");
        b.put("setting.MAIL_SERVER", "smtp://current");
        new SettingsBackup(a.store, Optional.empty(), _ -> ClusterState.NONE, a.data, "")
                .addTo(etc, "");

        BackupSettings saved = BackupSettings.read(etc.resolve(BackupSettings.IN_BACKUP), "");
        assertEquals(
                Map.of(
                        "omitted.LDAP",
                        "true",
                        "omitted.MAIL",
                        "true",
                        "setting.GRPC_NAMESPACES",
                        "separate"),
                saved.values());
        saved.write(b.data.resolve(BackupSettings.PENDING), "");
        new SettingsBackup(b.store, Optional.empty(), _ -> ClusterState.NONE, b.data, "")
                .importPending(Optional.empty());
        assertEquals("smtp://current", b.get("setting.MAIL_SERVER"));
        assertEquals(List.of(SecretFeature.LDAP), SecretFeature.discardedIn(b.store.current()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoreAddsTheMissingBridgesStopped(boolean isEncrypted) throws IOException {
        String login = "'url':'tcp://old','password':'hidden','properties':{'token':'hidden'}";
        a.put(
                "bridges",
                json(
                        "{'brokers':[{'name':'old',"
                                + login
                                + "}],'bridges':[{'name':'in','paused':true},{'name':'out'}]}"));
        b.put("bridges", json("{'brokers':[],'bridges':[{'name':'out','retries':2}]}"));
        capture(a, isEncrypted).write(b.data.resolve(BackupSettings.PENDING), "");
        new SettingsBackup(b.store, Optional.empty(), _ -> ClusterState.NONE, b.data, "")
                .importPending(Optional.empty());

        assertEquals(
                json(
                        "{'brokers':[{'name':'old',"
                                + (isEncrypted ? login : "'url':'','password':'','properties':{}")
                                + "}],'bridges':[{'name':'in','paused':true,'stopped':true},"
                                + "{'name':'out','retries':2}]}"),
                b.get("bridges"));
    }

    private static BackupSettings capture(Site site, boolean isEncrypted) throws IOException {
        Path etc = Files.createDirectory(site.data.resolveSibling("etc"));
        Files.writeString(etc.resolve("waystation.properties"), "");
        return new SettingsBackup(
                        site.store, Optional.empty(), _ -> ClusterState.NONE, site.data, "")
                .capture(isEncrypted)
                .settings();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    @Test
    void aBackupNeedsItsPassphraseAndReplacesTheUsers() throws IOException {
        Path etc = Files.createDirectory(a.data.resolveSibling("etc"));
        Files.writeString(etc.resolve("waystation.properties"), "node.id = a1\n");
        Files.writeString(etc.resolve("passphrase"), "\uFEFF口令 one\r\n");
        a.put("account.ann", ADMIN);
        b.put("account.bob", ADMIN);
        SettingsBackup backup =
                new SettingsBackup(
                        a.store,
                        Optional.empty(),
                        _ -> ClusterState.NONE,
                        a.data,
                        "etc/passphrase");
        backup.addTo(etc, backup.passphrase(null));

        Path file = etc.resolve(BackupSettings.IN_BACKUP);
        assertThrows(WaystationException.class, () -> BackupSettings.read(file, "wrong"));
        Path pending = b.data.resolve(BackupSettings.PENDING);
        BackupSettings.read(file, "口令 one").write(pending, "");
        new SettingsBackup(b.store, Optional.empty(), _ -> ClusterState.NONE, b.data, "")
                .importPending(Optional.empty());
        assertEquals(
                Map.of("account.ann", ADMIN, "setting.GRPC_NAMESPACES", "separate"),
                b.store.current().values());
        assertFalse(Files.exists(pending));
    }

    @ParameterizedTest
    @ValueSource(strings = {BackupSettings.PENDING, RestoredGroup.PENDING})
    void aDamagedFileOfARestoreIsKeptUntilAnotherNodeHasImportedItsCopy(String name)
            throws IOException {
        ClusterId cluster = ClusterId.generate(new SplittableRandom(1));
        Path file = Files.write(b.data.resolve(name), new byte[100]);
        SettingsBackup backup =
                new SettingsBackup(b.store, Optional.empty(), _ -> ClusterState.NONE, b.data, "");

        b.put("restored.configuration", "the cluster before the restore");
        backup.importPending(Optional.of(cluster));
        assertTrue(Files.exists(file));
        assertTrue(backup.alarms().alarms().toString().contains("waystation backup restore"));

        b.put("restored.configuration", cluster.toString());
        backup.importPending(Optional.of(cluster));
        assertFalse(Files.exists(file));
        assertTrue(backup.alarms().alarms().toString().contains("nothing is lost"));
    }

    @Test
    void aFileOfARestoreThatCannotBeReadIsNotDamaged() throws IOException {
        Path file = Files.createDirectory(b.data.resolve(RestoredGroup.PENDING));
        ClusterId cluster = ClusterId.generate(new SplittableRandom(1));
        b.put("restored.configuration", cluster.toString());
        SettingsBackup backup =
                new SettingsBackup(b.store, Optional.empty(), _ -> ClusterState.NONE, b.data, "");

        backup.importPending(Optional.of(cluster));
        assertTrue(Files.exists(file));
        assertEquals(List.of(), backup.alarms().alarms());
    }

    private void exchange(Site primary) {
        for (int round = 0; round < 2; round++) {
            b.link.merge(a.link.export(), primary == b);
            a.link.merge(b.link.export(), primary == a);
        }
    }
}
