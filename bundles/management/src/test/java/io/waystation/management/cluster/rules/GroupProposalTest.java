package io.waystation.management.cluster.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.DataSettings.ReplicaSettings;
import io.waystation.spi.GroupName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Set;

final class GroupProposalTest {
    private static RulesReport host(String key, String value) {
        return new RulesReport(
                "n",
                "",
                value == null ? Map.of() : Map.of(key, value),
                Map.of(),
                Map.of(),
                Set.of(),
                Set.of());
    }

    @ParameterizedTest
    @CsvSource({
        "broker.retention.hours, 24, , ''",
        "broker.retention.hours, 72, , ''",
        "broker.retention.hours, 168, , 168",
        "broker.retention.hours, 168, 0, 0",
        "broker.retention.bytes, 10, 9, 10",
        "broker.retention.diskPercent, 99, , 0",
        "broker.retention.diskPercent, 100, , 100",
        "broker.transaction.checksMax, 3, , ''",
        "broker.transaction.hoursMax, 100, , ''",
        "broker.autoCreateTopic, false, , false"
    })
    void anUpgradeTakesTheValueThatKeepsMoreData(
            String key, String first, String second, String expected) {
        List<RulesReport> hosts = List.of(host(key, first), host(key, second));
        for (List<RulesReport> order : List.of(hosts, hosts.reversed())) {
            assertEquals(
                    expected,
                    new GroupProposal(order, SiteRules.UNKNOWN).seed(false).get(key).value());
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 24, 168", "0, 24, 24", "0, , 168"})
    void aNewGroupFollowsTheCluster(long version, String inFile, String expected) {
        String key = "broker.retention.hours";
        RulesReport other =
                new RulesReport(
                        "m",
                        "",
                        Map.of(),
                        Map.of(),
                        Map.of("g1", Map.of(key, new DataSetting("168", version, "ann", true))),
                        Set.of("g1"),
                        Set.of());
        GroupProposal proposal =
                new GroupProposal(
                        List.of(host(key, inFile)), new SiteRules("", List.of(other), true));
        assertEquals(expected, proposal.seed(true).get(key).value());
    }

    @Test
    void reportsCarryAnAgeThatIsNotSetAsEarlierReleasesReadIt() {
        String key = "broker.retention.hours";
        Map<String, DataSetting> reset = Map.of(key, new DataSetting("", 5, "ann", true));
        RulesReport report =
                RulesReport.of(
                        new FileChanges.Start("n", Map.of(), 3),
                        "",
                        Map.of(),
                        Map.of(new GroupName("g1"), new ReplicaSettings(reset, reset)));

        assertEquals(
                Map.of(key, new DataSetting("72", 5, "default", true)), report.groups().get("g1"));
        assertEquals("", new SiteRules("", List.of(report), true).latestValues().get(key));
    }

    @Test
    void onlyANewInstallationExtendsTheAgeOfDeadLettersTo14Days() {
        String key = "policy.%DLQ%*";
        GroupProposal first = new GroupProposal(List.of(host(key, null)), SiteRules.UNKNOWN);
        assertEquals("age=14d", first.firstPolicies(false).get(key).value());
        assertNull(first.firstPolicies(true).get(key));
        assertNull(besideAGroupWith(Map.of()).firstPolicies(false).get(key));
    }

    @Test
    void theOtherGroupsPoliciesSeedANewGroupAndAreUnconfirmedInAnOldOne() {
        DataSetting policy = new DataSetting("age=1h", 5, "ann", true);
        GroupProposal proposal = besideAGroupWith(Map.of("policy.T", policy));
        assertEquals(policy, proposal.firstPolicies(false).get("policy.T"));
        assertEquals(Map.of("policy.T", policy.withRequested(false)), proposal.changes());
    }

    private static GroupProposal besideAGroupWith(Map<String, DataSetting> values) {
        RulesReport other =
                new RulesReport(
                        "m", "", Map.of(), Map.of(), Map.of("g1", values), Set.of("g1"), Set.of());
        return new GroupProposal(List.of(host("", null)), new SiteRules("", List.of(other), true));
    }

    @Test
    void everySettingHasAnOwner() {
        SettingsCatalog.SECTIONS.forEach(section ->
                section.settings()
                        .forEach(setting -> assertNotNull(SettingsCatalog.ownerOf(setting.key()))));
    }
}
