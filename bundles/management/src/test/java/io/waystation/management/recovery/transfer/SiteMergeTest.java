package io.waystation.management.recovery.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.DocumentType;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.security.acl.ClientUsers;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests conflicting changes at two sites. */
final class SiteMergeTest {
    private static final String ADMIN = "ADMINISTRATOR hash 0 0 1";
    private static final String USER = "secret  *=PUB ";

    private final Site a;
    private final Site b;
    private long nowMs = 1_000;

    SiteMergeTest(@TempDir Path homeA, @TempDir Path homeB) {
        a = new Site(homeA);
        b = new Site(homeB);
    }

    private final class Site {
        final NodeMetadata metadata;
        final SiteSettings link;
        boolean sharesBridges;

        Site(Path home) {
            metadata = NodeMetadata.standalone(home);
            link =
                    new SiteSettings(
                            metadata.store(),
                            new MirroredSections(
                                    Optional.empty(),
                                    () -> SiteConfiguration.NONE,
                                    _ -> sharesBridges),
                            _ -> {},
                            () -> Instant.ofEpochMilli(nowMs++));
        }

        /** Changes a document while the other site is unreachable. */
        void put(String key, String value) {
            putAll(Map.of(key, value));
        }

        void putAll(Map<String, String> changes) {
            metadata.store().change(_ -> changes);
            link.merge(List.of(), this == a);
        }

        /** Stores documents as a site did that could exchange only whole sections. */
        void putStamped(long version, Map<String, String> documents) {
            Map<String, String> changes = new TreeMap<>(documents);
            for (SettingsSection section : SettingsSection.values()) {
                changes.putAll(new SectionStamp(version, "former").toChange(section.name()));
            }
            putAll(changes);
        }

        Map<String, String> documents() {
            Map<String, String> documents = new TreeMap<>(metadata.store().current().values());
            documents
                    .keySet()
                    .removeIf(
                            key -> DocumentType.of(key).scope() != DocumentType.Scope.INSTALLATION);
            return documents;
        }
    }

    @AfterEach
    void close() {
        a.metadata.close();
        b.metadata.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            textBlock =
                    """
                    # key / at first / earlier change / later change / result
                    client-user.u / s  t=PUB g=SUB / '' / new  t=PUB g=SUB / ''
                    client-user.u / s  t=PUB g=SUB / new  t=PUB g=SUB / s  t=SUB g=SUB / new  t=SUB g=SUB
                    client-user.u / 's  *=PUB ' / 's  *=PUB,t*=DENY ' / 's  *=PUB|SUB,tx=PUB ' / 's  *=PUB,t*=DENY,tx=DENY '
                    client-user.u / 's administrator  ' / 's  t=PUB ' / 's administrator x=PUB ' / 's  t=PUB '
                    account.u / OPERATOR h 0 0 1 / '' / OPERATOR new 0 0 2 / ''
                    account.u / OPERATOR h 0 0 1 / VIEWER h 0 0 2 / OPERATOR new 0 0 3 / VIEWER new 0 0 4
                    client-certificates.mode / optional / required / off / required
                    sign-in.ldap.secret.0 / old / '' / new / ''
                    setting.LAG_MIB / 1 / '' / 3 / 3
                    quota.0 / SEND,a,*,1,0,0 / '' / SEND,a,*,1,0,0;SEND,b,*,2,0,0 / SEND,b,*,2,0,0
                    """)
    void resolvesAConflict(String key, String first, String earlier, String later, String result) {
        a.put(key, first);
        assertMergedTo(Map.of(key, first));

        b.put(key, earlier);
        a.put(key, later);

        assertMergedTo(result.isEmpty() ? Map.of() : Map.of(key, result));
    }

    @Test
    void theNewerRevocationListOfEachCaWins() {
        String key = DocumentType.REVOCATION_LISTS.key();
        assertMergedTo(Map.of());
        a.put(key, lists(list("x", 2)));
        b.put(key, lists(list("x", 1), list("y", 1)));

        assertMergedTo(Map.of(key, lists(list("x", 2), list("y", 1))));
    }

    private static String lists(String... lists) {
        return "{\"lists\":[" + String.join(",", lists) + "]}";
    }

    private static String list(String id, int number) {
        return "{'id':'%s','issuerId':'i','issuer':'i','number':'%d','issuedMs':0,'nextUpdateMs':0,'serials':[]}"
                .formatted(id, number)
                .replace('\'', '"');
    }

    @Test
    void aPasswordIsNeverCombinedWithTheOtherSitesServer() {
        assertMergedTo(Map.of());
        a.putAll(Map.of("setting.MAIL_SERVER", "smtp://a", "setting.MAIL_PASSWORD", "of-a"));
        b.put("setting.MAIL_SERVER", "smtp://b");

        assertMergedTo(Map.of("setting.MAIL_SERVER", "smtp://b"));
    }

    @Test
    void thePrimarysAdministratorStaysIfNoneWouldBeLeft() {
        a.putAll(Map.of("account.ann", ADMIN, "account.bob", ADMIN));
        assertMergedTo(a.documents());
        a.put("account.bob", "");
        b.put("account.ann", "");

        assertMergedTo(Map.of("account.ann", ADMIN));
    }

    @Test
    void aRemovedUserSurvivesNoRollbackButCanBeCreatedAgain() {
        a.put("client-user.shop", USER);
        assertMergedTo(a.documents());
        Map<String, String> earlierDisk = b.metadata.store().current().values();
        b.put("client-user.shop", "");
        assertMergedTo(Map.of());

        b.putAll(earlierDisk);
        assertMergedTo(Map.of());

        a.put("client-user.shop", USER);
        assertMergedTo(Map.of("client-user.shop", USER));
    }

    @Test
    void limitingAnAccountWinsOverAConcurrentChangeOfItsPassword() {
        a.put("account.bob", "OPERATOR old 0 0 1");
        assertMergedTo(a.documents());
        a.putAll(Map.of("account.bob", "", "limited-account.bob", "NONE+orders old 0 0 2"));
        b.put("account.bob", "OPERATOR new 0 0 3");
        assertMergedTo(Map.of("limited-account.bob", "NONE+orders new 0 0 4"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNewerStampOfAnUpgradedSiteKeepsAccountsLimited(boolean mirrorMergesFirst) {
        String limited = "NONE+orders h 0 0 2";
        a.putStamped(5, Map.of("limited-account.bob", limited));
        b.putStamped(999_999, Map.of("account.bob", "OPERATOR h 0 0 1", "account.ann", ADMIN));
        if (!mirrorMergesFirst) {
            a.link.merge(b.link.export(), true);
        }
        assertMergedTo(Map.of("account.ann", ADMIN, "limited-account.bob", limited));

        b.put("limited-account.bob", "");
        assertMergedTo(Map.of("account.ann", ADMIN));
    }

    @ParameterizedTest
    @CsvSource({
        "sign-in.ldap.secret.0, groupBase, first",
        "sign-in.ldap.secret.0, groupBase, second",
        "sign-in.oidc.settings.0, issuer, first",
        "sign-in.oidc.settings.0, issuer, second"
    })
    void anUpgradedSiteKeepsTheGroupsOfLimitedRolesUnlessItHasChangedTheProvider(
            String key, String field, String provider) {
        String settings = "{'%s':'%s','roles':{'viewers':['%s']%s}}".replace('\'', '"');
        String limited = ",\"limited\":{\"orders\":[\"team\"]}";
        a.putStamped(5, Map.of(key, settings.formatted(field, "first", "staff", limited)));
        b.putStamped(999_999, Map.of(key, settings.formatted(field, provider, "all", "")));
        exchange();

        String kept = provider.equals("first") ? limited : "";
        assertMergedTo(Map.of(key, settings.formatted(field, provider, "all", kept)));
    }

    @Test
    void bridgesFollowOnceBothSitesShareThemAndThenMergeOneByOne() {
        a.sharesBridges = true;
        a.putAll(bridges("old", "in"));
        b.putAll(bridges("old", "stray"));
        exchange();
        assertEquals(bridges("old", "in"), a.documents());
        assertEquals(bridges("old", "stray"), b.documents());

        b.sharesBridges = true;
        assertMergedTo(bridges("old", "in"));
        a.putAll(bridges("old", "in", "out"));
        b.putAll(bridges("old", "back"));
        assertMergedTo(bridges("old", "back", "out"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noBridgeIsLeftWithoutItsBroker(boolean isCreatedAtPrimary) {
        a.sharesBridges = true;
        b.sharesBridges = true;
        a.putAll(bridges("old"));
        assertMergedTo(bridges("old"));
        (isCreatedAtPrimary ? a : b).putAll(bridges("old", "in"));
        (isCreatedAtPrimary ? b : a).put("bridges", "");
        assertMergedTo(isCreatedAtPrimary ? bridges("old", "in") : Map.of());
    }

    private static Map<String, String> bridges(String broker, String... names) {
        String list =
                Stream.of(names)
                        .map(name -> "{'name':'%s','broker':'%s'}".formatted(name, broker))
                        .collect(Collectors.joining(","));
        String document = "{'brokers':[{'name':'%s'}],'bridges':[%s]}".formatted(broker, list);
        return Map.of("bridges", document.replace('\'', '"'));
    }

    @Test
    @Tag("full")
    @Tag("sites")
    void theMaximumNumberOfUsersCanBeReplacedWhileTheLinkIsCut() {
        nowMs = System.currentTimeMillis();
        a.putAll(users("old", USER));
        assertMergedTo(a.documents());
        b.putAll(users("old", ""));
        b.putAll(users("new", USER));

        assertMergedTo(users("new", USER));
    }

    private static Map<String, String> users(String prefix, String value) {
        return IntStream.range(0, ClientUsers.USERS_MAX)
                .boxed()
                .collect(Collectors.toMap(i -> "client-user." + prefix + i, _ -> value));
    }

    @Test
    void exactlyTheDocumentsOfTheInstallationAreMirrored() {
        for (DocumentType type : DocumentType.values()) {
            assertEquals(
                    type.scope() == DocumentType.Scope.INSTALLATION,
                    Stream.concat(
                                    Stream.of(SettingsSection.values()),
                                    Stream.of(BridgeSection.INSTANCE))
                            .anyMatch(section ->
                                    !section.select(Map.of(type.key(), ADMIN)).isEmpty()),
                    type.name());
        }
    }

    private void exchange() {
        for (int round = 0; round < 2; round++) {
            b.link.merge(a.link.export(), false);
            a.link.merge(b.link.export(), true);
        }
    }

    private void assertMergedTo(Map<String, String> expected) {
        exchange();
        assertEquals(List.of(expected, expected), List.of(a.documents(), b.documents()));
    }
}
