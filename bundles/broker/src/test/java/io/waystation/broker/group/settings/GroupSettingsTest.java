package io.waystation.broker.group.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.StubController;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.config.GroupSetup.Retention;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.broker.replica.RestoredStore;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.internal.store.BackupSettings;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

final class GroupSettingsTest {
    private static final String HOURS = "broker.retention.hours";
    private static final String BYTES = "broker.retention.bytes";
    private static final long HOUR_MS = 3_600_000;

    private Proposals node = new Proposals("3");
    private GroupFixture group;

    /** What one node proposes. */
    private static final class Proposals implements DataSettings {
        final Map<String, DataSetting> changes = new HashMap<>();
        final DataSetting hours;
        boolean isComplete = true;
        boolean hasController;

        Proposals(String hours) {
            this(setting(hours, 0, false));
        }

        Proposals(DataSetting hours) {
            this.hours = hours;
        }

        @Override
        public Seed seed(GroupName group, List<NodeId> members, boolean isNew) {
            return new Seed(Map.of(HOURS, hours), isComplete);
        }

        @Override
        public Map<String, DataSetting> changes(GroupName group) {
            return changes;
        }

        @Override
        public boolean hasGroupOptions() {
            return hasController;
        }

        @Override
        public void observe(Supplier<Map<GroupName, ReplicaSettings>> replicas) {}

        @Override
        public String valueInForce(String key) {
            return hours.value();
        }
    }

    private static DataSetting setting(String value, long version, boolean isRequested) {
        return new DataSetting(value, version, "ann", isRequested);
    }

    private void open(MemoryGroupStore store) {
        group = new GroupFixture(store, true, Retention.FOREVER);
        group.engine.settings().follow(node, () -> {});
    }

    private void start(MemoryGroupStore store) {
        open(store);
        group = group.started();
    }

    private void startWithAMessage() {
        start(new MemoryGroupStore());
        send("old");
    }

    private void failOverToANodeWith(String hours) {
        node = new Proposals(hours);
        start(group.store.withLogOnly());
    }

    private void send(String body) {
        group.send("T", 0, body);
        group.executor.run();
    }

    private void change(String key, DataSetting setting) {
        node.changes.put(key, setting);
        group.advanceMs(1_000);
    }

    private List<String> bodiesAfter(long ms) {
        group.advanceMs(ms);
        return group.bodies("T", 0);
    }

    private boolean isHeld() {
        return group.engine.alarms().list().stream()
                .anyMatch(alarm -> alarm.kind().equals("RETENTION_HELD"));
    }

    @Test
    void theNextMasterFollowsTheLogAndNotItsFile() {
        startWithAMessage();
        failOverToANodeWith("1");
        assertEquals(List.of("old"), bodiesAfter(2 * HOUR_MS));
        assertEquals(List.of(), bodiesAfter(2 * HOUR_MS));
    }

    @Test
    void aRequestedLimitDeletesAndAnOlderChangeIsIgnored() {
        startWithAMessage();
        change(HOURS, setting("1", 2, true));
        change(HOURS, setting("9", 1, true));
        assertEquals(List.of(), bodiesAfter(2 * HOUR_MS));
    }

    @Test
    void anUnrequestedLimitWaitsAcrossAFailoverAndOtherRequests() {
        startWithAMessage();
        change(HOURS, setting("1", 1, false));
        change(BYTES, setting("1000000000", 2, true));
        failOverToANodeWith("1");
        assertEquals(List.of("old"), bodiesAfter(2 * HOUR_MS));
        assertTrue(isHeld());

        group.engine.retention().confirm(group.completion("confirm"));
        assertEquals(List.of(), bodiesAfter(20_000));
        assertFalse(isHeld());
    }

    @Test
    void heldMessagesStillExpireByTheirFormerLimit() {
        startWithAMessage();
        change(BYTES, setting("1", 1, false));
        assertEquals(List.of("old"), bodiesAfter(2 * HOUR_MS));
        assertEquals(List.of(), bodiesAfter(2 * HOUR_MS));
    }

    @Test
    void laterMessagesFollowAnUnrequestedLimit() {
        start(new MemoryGroupStore());
        change(HOURS, setting("1", 1, false));
        send("new");
        assertEquals(List.of(), bodiesAfter(2 * HOUR_MS));
    }

    @Test
    void anUpgradedGroupWaitsForAllNodes() {
        node.isComplete = false;
        startWithAMessage();
        assertEquals(List.of("old"), bodiesAfter(4 * HOUR_MS));
        assertTrue(isHeld());

        node.isComplete = true;
        assertEquals(List.of(), bodiesAfter(20_000));

        assertEquals("3", group.engine.settings().report().stored().get(HOURS).value());
    }

    @Test
    void aLowerPolicyFromAnotherGroupWaitsAcrossAFailover() {
        startWithAMessage();
        change("policy.*", setting("age=5min", 1, false));
        failOverToANodeWith("3");
        change("policy.T", setting("age=10min", 2, false));
        assertEquals(List.of("old"), bodiesAfter(HOUR_MS / 2));
        assertTrue(isHeld());

        group.engine.retention().confirm(group.completion("confirm"));
        assertEquals(List.of(), bodiesAfter(20_000));
        assertFalse(isHeld());
    }

    @Test
    void aHigherPolicyNeedsNoConfirmationButItsDeletionDoes() {
        startWithAMessage();
        change("policy.T", setting("age=9h", 1, false));
        assertTrue(group.engine.settings().policies().isConfirmed());
        change("policy.T", setting("", 2, false));
        assertEquals(List.of("old"), bodiesAfter(4 * HOUR_MS));
        assertTrue(isHeld());
    }

    @Test
    void aDefaultPolicyNeverShortensTheGroupsAge() {
        startWithAMessage();
        group.engine
                .retention()
                .policies()
                .set(List.of(TopicPolicy.parse("T", "age=1h")), 0, "default", group.completion(""));
        assertEquals(List.of("old"), bodiesAfter(2 * HOUR_MS));
    }

    @Test
    void anOptionNeedsARequestToLowerALimitOrToVanish() {
        String option = GroupOptions.RETENTION_HOURS;
        StoredSettings before = new StoredSettings(Map.of(option, setting("720", 5, true)));
        for (String value : List.of("24", "")) {
            Map<String, String> document = Map.of(option, value);
            StoredSettings rolledBack =
                    new SettingsUpdate(before, Map.of(option, setting(value, 4, true)))
                            .followOptions(document)
                            .finish(0, 100);
            assertEquals(100, rolledBack.heldPosition());
            assertEquals(720 * HOUR_MS, rolledBack.heldLimits().ageMsMax());

            StoredSettings requested =
                    new SettingsUpdate(rolledBack, Map.of(option, setting(value, 6, true)))
                            .followOptions(document)
                            .finish(0, 200);
            assertEquals(0, requested.heldPosition());
        }
    }

    @Test
    void aRestoredGroupKeepsItsOptionsUntilTheyAreImported(@TempDir Path data) throws IOException {
        String option = GroupOptions.RETENTION_HOURS;
        node.hasController = true;
        open(new MemoryGroupStore());
        StubController.start(group).decide(1, Map.of(option, "720"));
        group.advanceMs(1_000);
        Map<String, DataSetting> backedUp = group.engine.settings().report().stored();
        assertEquals("720", backedUp.get(option).value());

        Path pending = Files.createFile(data.resolve(BackupSettings.PENDING));
        open(group.store.withLogOnly());
        RestoredStore.holdRetention(
                group.engine.trimHolds(), group.engine.settings(), data.resolve("groups/g1"));
        StubController controller = StubController.start(group);
        controller.decide(1, Map.of());
        group.advanceMs(1_000);
        assertEquals(backedUp, group.engine.settings().report().stored());

        controller.decide(2, Map.of(option, "900"));
        Files.delete(pending);
        group.advanceMs(1_000);
        assertEquals("900", group.engine.settings().report().stored().get(option).value());
    }

    @Test
    void theRecordedDefaultsOfEarlierReleasesDeleteNothingUnread() {
        node = new Proposals(new DataSetting("72", 0, "default", false));
        node.changes.put("policy.%DLQ%*", new DataSetting("age=14d", 0, "default", true));
        startWithAMessage();
        group.send("%DLQ%g", 0, "dead");
        group.advanceMs(1_000);
        failOverToANodeWith("1");

        group.environment.advanceMs(1_000 * HOUR_MS);
        assertEquals(List.of("old"), bodiesAfter(20_000));
        assertEquals(List.of("dead"), group.bodies("%DLQ%g", 0));
        assertEquals("", group.engine.settings().report().stored().get(HOURS).value());
    }

    @Test
    void anAgeThatEqualsTheDefaultStillDeletesUnreadMessages() {
        node = new Proposals("72");
        startWithAMessage();
        failOverToANodeWith("");

        group.environment.advanceMs(73 * HOUR_MS);
        assertEquals(List.of(), bodiesAfter(20_000));
    }

    @Test
    void anUnrequestedAgeSparesWhatTheDefaultHasKept() {
        node = new Proposals("");
        startWithAMessage();
        change(HOURS, setting("100", 1, false));

        group.environment.advanceMs(1_000 * HOUR_MS);
        assertEquals(List.of("old"), bodiesAfter(20_000));
        assertTrue(isHeld());
    }

    @Test
    void anUnrequestedReturnToTheDefaultSparesABroadcastTopic() {
        node = new Proposals("720");
        startWithAMessage();
        group.broadcastTopics.add("T");
        change(HOURS, setting("", 1, false));
        change(BYTES, setting("1000000000", 2, true));

        assertEquals(List.of("old"), bodiesAfter(20_000));
        group.environment.advanceMs(100 * HOUR_MS);
        assertEquals(List.of("old"), bodiesAfter(20_000));
        assertTrue(isHeld());

        group.engine.retention().confirm(group.completion("confirm"));
        assertEquals(List.of(), bodiesAfter(20_000));
    }

    @Test
    void anAgeThatIsNotSetIsStoredAsEarlierReleasesReadIt() {
        assertEquals(
                HexFormat.of()
                        .formatHex(
                                new StoredSettings(
                                                Map.of(
                                                        HOURS,
                                                        new DataSetting("72", 5, "default", true)))
                                        .encode()),
                HexFormat.of()
                        .formatHex(
                                new StoredSettings(Map.of(HOURS, setting("", 5, true))).encode()));
    }

    @Test
    void theRecordedDefaultsOfEarlierReleasesGiveUpNoTransaction() {
        assertEquals(
                DataRules.DEFAULT.pending(), transactionLimitsFrom("default").rules().pending());
        assertEquals(
                new GroupSetup.Transactions(6_000, 30_000, 15, 72 * HOUR_MS),
                transactionLimitsFrom("ann").rules().pending().transactions());
    }

    private static StoredSettings transactionLimitsFrom(String origin) {
        Map<String, DataSetting> recorded =
                Map.of(
                        "broker.transaction.checksMax", new DataSetting("15", 0, origin, false),
                        "broker.transaction.hoursMax", new DataSetting("72", 0, origin, false));
        byte[] bytes = new StoredSettings(recorded).encode();
        StoredSettings read = StoredSettings.decode(bytes);
        assertEquals(HexFormat.of().formatHex(bytes), HexFormat.of().formatHex(read.encode()));
        return read;
    }

    @Test
    void keepsTheFormatOfLevel4() {
        StoredSettings settings =
                new StoredSettings(Map.of("k", setting("7", 5, true)), new Retention(2, 3, 4), 1);
        String hex =
                "0000000000000001"
                        + "0000000000000002000000000000000304"
                        + "00016b00013700000000000000050003616e6e01";
        assertEquals(hex, HexFormat.of().formatHex(settings.encode()));
        assertEquals(settings, StoredSettings.decode(HexFormat.of().parseHex(hex)));
    }
}
