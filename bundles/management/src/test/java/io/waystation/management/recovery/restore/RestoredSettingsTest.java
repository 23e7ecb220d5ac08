package io.waystation.management.recovery.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupSettings;
import io.waystation.management.recovery.transfer.ClusterState;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Tests what a restore does to company sign-in, bridges and retention, and what its preview says.
 */
final class RestoredSettingsTest {
    private static final String LDAP = "sign-in.ldap.secret.0";
    private static final Map<String, String> CURRENT = Map.of("account.ada", "now", LDAP, "now");

    private final List<Text> notes = new ArrayList<>();

    private Map<String, String> restore(Map<String, String> saved, boolean keepsAccounts) {
        BackupSettings backup = new BackupSettings(saved, Map.of(), "", "");
        return new RestoredSettings(backup, ClusterState.NONE, keepsAccounts, notes)
                .values(CURRENT);
    }

    private boolean isNoted(String text) {
        return notes.stream().anyMatch(note -> note.toString().contains(text));
    }

    @ParameterizedTest
    @CsvSource({"72, '',", "'', '',", "72, 24, 0", "168, '', 168"})
    void aRecordedDefaultAgeNeverBecomesALimit(String recorded, String inNewFile, String option) {
        ClusterState.Member node =
                new ClusterState.Member(
                        "n1", "", List.of(), "", Map.of("retentionHours", recorded), Map.of());
        ClusterState former =
                new ClusterState(
                        1, "", List.of(node), List.of(), List.of(), "", List.of(), "", Map.of());
        RestorePreview.Group group =
                new RestorePreview.Group("g1", "sync", List.of("n1"), 0, 0, "", 0);

        Map<String, String> options =
                new RestoredSettings(
                                new BackupSettings(Map.of(), Map.of(), "", ""), former, true, notes)
                        .options(
                                group,
                                List.of(Map.of("retentionHours", inNewFile)),
                                1,
                                ClusterFeatures.latest());

        assertEquals(option, options.get("group.g1.retentionHours"));
    }

    @Test
    void aBackupFromBeforeAnUpgradeLeavesItsChoices() {
        Map<String, String> current =
                Map.of(
                        "access-control", "off",
                        "setting.GRPC_NAMESPACES", "shared",
                        "setting.BACKUP_ENCRYPTION", "optional");
        BackupSettings saved = new BackupSettings(Map.of("account.ada", "then"), Map.of(), "", "");

        Map<String, String> values =
                new RestoredSettings(saved, ClusterState.NONE, false, notes).values(current);

        current.forEach((key, value) -> assertEquals(value, values.get(key), key));
    }

    @Test
    void requiredCertificatesStayWithTheirAuthoritiesAndAccessControlWithItsUsers() {
        Map<String, String> current =
                Map.of(
                        "client-certificates.mode",
                        "required",
                        "client-certificates.ca.0",
                        "now",
                        "access-control",
                        "on",
                        "client-user.shop.0",
                        "now");
        Map<String, String> saved =
                Map.of("account.ada", "then", "client-certificates.mapping.0", "then");

        Map<String, String> values =
                new RestoredSettings(
                                new BackupSettings(saved, Map.of(), "", ""),
                                ClusterState.NONE,
                                false,
                                notes)
                        .values(current);

        current.forEach((key, value) -> assertEquals(value, values.get(key), key));
        assertFalse(values.containsKey("client-certificates.mapping.0"));
        assertTrue(isNoted("client-certificates.mode=required"), notes::toString);
    }

    @Test
    void namesTheAccountsThatHaveOnlyLimitedRoles() {
        restore(Map.of("account.zoe", "then", "limited-account.tom", "then"), false);
        assertTrue(isNoted("accounts (tom, zoe)"), notes::toString);
    }

    @Test
    void warnsThatCompanySignInEnds() {
        assertFalse(restore(Map.of("account.ada", "then"), false).containsKey(LDAP));
        assertTrue(isNoted("only local accounts can sign in"), notes::toString);
    }

    @Test
    void warnsThatEarlierRoleMappingsReturn() {
        assertEquals("then", restore(Map.of("account.ada", "then", LDAP, "then"), false).get(LDAP));
        assertTrue(isNoted("role mappings"), notes::toString);
    }

    @Test
    void bridgesReturnEvenWithTheCurrentAccounts() {
        String bridges = "{\"bridges\":[{\"name\":\"in\"}]}";
        assertEquals(bridges, restore(Map.of("bridges", bridges), true).get("bridges"));
        assertTrue(isNoted("stay stopped"), notes::toString);
    }

    @Test
    void companySignInStaysWithTheCurrentAccounts() {
        assertEquals("now", restore(Map.of("account.ada", "then"), true).get(LDAP));
        assertEquals("now", restore(Map.of("setting.MAIL_TO", "a@example.com"), false).get(LDAP));
        assertFalse(isNoted("LDAP"), notes::toString);
    }
}
