package io.waystation.controller;

import static io.waystation.controller.GroupFixture.A;
import static io.waystation.controller.GroupFixture.B;
import static io.waystation.controller.GroupFixture.C;
import static io.waystation.controller.GroupFixture.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.Revision.Change;
import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.replication.GroupOptions;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Tests the revisions of the configuration document, its validation, and how options reach the
 * groups.
 */
class ConfigurationTest {
    private static final String MIN = "group.g.minInSync";
    private static final String BELOW = "group.g.belowMinimum";

    private ControllerState state = ControllerState.EMPTY;
    private long lastRequest;

    private Verdict replace(long expected, Map<String, String> values) {
        return apply(command(expected, values));
    }

    private ReplaceConfiguration command(long expected, Map<String, String> values) {
        lastRequest++;
        return new ReplaceConfiguration(
                lastRequest, "author", 1_000 * lastRequest, expected, 0, values);
    }

    private Verdict apply(ControllerCommand command) {
        ControllerState.Outcome outcome = state.apply(command);
        state = outcome.state();
        return outcome.verdict();
    }

    private Configuration document() {
        return state.configuration();
    }

    @Test
    void revisionRecordsAuthorTimeAndChanges() {
        assertEquals(Verdict.CONFIRMED, replace(0, Map.of(MIN, "2", BELOW, "refuse")));
        assertEquals(Verdict.CONFIRMED, replace(1, Map.of(MIN, "3")));
        assertEquals(
                new Revision(
                        2,
                        2,
                        "author",
                        2_000,
                        0,
                        Map.of(MIN, new Change("2", "3"), BELOW, new Change("refuse", null))),
                document().history().getLast());
    }

    @Test
    void rejectsChangeBasedOnAnotherRevision() {
        replace(0, Map.of(MIN, "3"));
        Configuration before = document();
        assertEquals(Verdict.STALE_VERSION, replace(0, Map.of(MIN, "1")));
        assertEquals(Verdict.STALE_VERSION, replace(2, Map.of(MIN, "1")));
        assertEquals(before, document());
        assertEquals(before.history(), document().since(0));
    }

    @Test
    void appliesRepeatedCommandOnce() {
        ReplaceConfiguration command = command(0, Map.of(MIN, "3"));
        assertEquals(Verdict.CONFIRMED, apply(command));
        assertEquals(Verdict.ALREADY_APPLIED, apply(command));
        replace(1, Map.of());
        assertEquals(Verdict.STALE_VERSION, apply(command));
        assertEquals(2, document().revision());
    }

    @Test
    void createsNoRevisionWithoutChanges() {
        replace(0, Map.of(MIN, "3"));
        assertEquals(Verdict.INVALID, replace(1, Map.of(MIN, "3")));
        assertEquals(1, document().revision());
    }

    @Test
    void returnsValuesOfEachRetainedRevision() {
        replace(0, Map.of(MIN, "2"));
        replace(1, Map.of(MIN, "3", BELOW, "degrade"));
        replace(2, Map.of(BELOW, "degrade"));
        assertEquals(Optional.of(Map.of()), document().valuesAt(0));
        assertEquals(Optional.of(Map.of(MIN, "2")), document().valuesAt(1));
        assertEquals(Optional.of(Map.of(MIN, "3", BELOW, "degrade")), document().valuesAt(2));
        assertEquals(Optional.of(Map.of(BELOW, "degrade")), document().valuesAt(3));
        assertEquals(Optional.empty(), document().valuesAt(4));
        assertEquals(Optional.empty(), document().valuesAt(-1));
    }

    @Test
    void discardsOldestRevisions() {
        int revisions = Configuration.REVISIONS_MAX + 5;
        for (int i = 0; i < revisions; i++) {
            replace(i, Map.of(MIN, String.valueOf(i)));
        }
        assertEquals(revisions, document().revision());
        assertEquals(Configuration.REVISIONS_MAX, document().history().size());
        assertEquals(Optional.of(Map.of(MIN, "4")), document().valuesAt(5));
        assertEquals(Optional.empty(), document().valuesAt(4));
    }

    @Test
    void limitsHistoryByChangeCountButKeepsLatestRevision() {
        Map<String, String> many = new HashMap<>();
        for (int i = 0; i < Configuration.VALUES_MAX; i++) {
            many.put("key" + i, "value");
        }
        replace(0, many);
        replace(1, Map.of());
        assertEquals(2, document().history().size());
        replace(2, many);
        replace(3, Map.of());
        assertEquals(
                List.of(2L, 3L, 4L), document().history().stream().map(Revision::number).toList());
        many.put("one more", "value");
        assertEquals(Verdict.INVALID, replace(4, many));
        assertEquals(
                Verdict.INVALID,
                replace(4, Map.of(MIN, "x".repeat(Configuration.TEXT_CHARS_MAX + 1))));
    }

    @Test
    void optionChangeIncrementsGroupVersion() {
        apply(new GroupCommand.Configure(GROUP, List.of(A, B, C)));
        apply(new GroupCommand.Configure(new GroupName("g-2"), List.of(A)));
        ControllerState before = state;
        replace(0, Map.of(MIN, "3", "group.new.minInSync", "1"));
        GroupRecord group = group("g");
        assertEquals(Map.of("minInSync", "3"), group.decision().options());
        assertEquals(Objects.requireNonNull(before.group(GROUP)).version() + 1, group.version());
        assertEquals(before.group(new GroupName("g-2")), group("g-2"));
        apply(new GroupCommand.Configure(new GroupName("new"), List.of(B)));
        assertEquals(Map.of("minInSync", "1"), group("new").decision().options());
        replace(1, Map.of());
        assertEquals(Map.of(), group("g").decision().options());
    }

    @Test
    void optionsSurviveOtherGroupCommands() {
        GroupFixture fixture = GroupFixture.running();
        fixture.apply(command(0, Map.of(MIN, "3")));
        assertEquals(A, fixture.group().master());
        fixture.start(B);
        fixture.apply(new GroupCommand.PermitUnclean(GROUP, fixture.group().version(), B));
        fixture.alterInSync(A, Set.of(A));
        fixture.elect(A);
        fixture.startWiped(A);
        assertEquals(Map.of("minInSync", "3"), fixture.group().decision().options());
    }

    @Test
    void optionChangeMakesPendingMasterRequestStale() {
        GroupFixture fixture = GroupFixture.running();
        long version = fixture.group().version();
        fixture.apply(command(0, Map.of(MIN, "3")));
        assertEquals(
                Verdict.STALE_VERSION,
                fixture.apply(
                        new GroupCommand.AlterInSync(
                                GROUP, A, fixture.group().term(), version, Set.of(A, B))));
    }

    @Test
    void theSameCommandsGiveTheSameState() {
        ControllerState first = randomState(new SplittableRandom(7));
        assertEquals(first, randomState(new SplittableRandom(7)));
        assertTrue(first.configuration().revision() > 100, first.configuration().toString());
    }

    private static ControllerState randomState(SplittableRandom random) {
        ControllerState state = ControllerState.EMPTY;
        for (int i = 0; i < 500; i++) {
            Map<String, String> values = new HashMap<>();
            for (int left = random.nextInt(4); left > 0; left--) {
                values.put("group.g" + random.nextInt(3) + ".minInSync", "" + random.nextInt(4));
            }
            long expected = state.configuration().revision() - random.nextInt(2);
            state =
                    state.apply(new ReplaceConfiguration(i, "a", i, expected, 0, values))
                            .state()
                            .apply(
                                    new GroupCommand.Configure(
                                            new GroupName("g" + i % 3), List.of(A)))
                            .state();
        }
        return state;
    }

    @Test
    void catalogueValidatesKeysAndValues() {
        apply(new GroupCommand.Configure(GROUP, List.of(A, B, C)));
        ConfigurationCatalogue.check(MIN, "99", state);
        ConfigurationCatalogue.check(BELOW, "degrade", state);
        ConfigurationCatalogue.check("group.g.inSyncLagMs", "3600000", state);
        for (String invalid : List.of("0", "100", "01", "-1", "+1", "9999999999", "two", "")) {
            assertRefused(MIN, invalid);
        }
        assertRefused(BELOW, "wait");
        ConfigurationCatalogue.check("group.g.members", "a+b.1+c_2", state);
        for (String invalid : List.of("", "a+", "a+a", "a,b")) {
            assertRefused("group.g.members", invalid);
        }
        assertRefused("group.g.colour", "red");
        assertRefused("group.other.minInSync", "2");
        assertRefused("groups.g.minInSync", "2");
    }

    @Test
    void electsDrainedNodeOnlyWithoutOtherInSyncReplica() {
        GroupFixture fixture = GroupFixture.running();
        Map<String, String> drained = Map.of(Configuration.drainedKey("b"), "true");
        assertEquals(Verdict.CONFIRMED, fixture.apply(command(0, drained)));
        assertTrue(fixture.group().hasAllCommitted(B));
        assertEquals(Verdict.NOT_ELECTABLE, fixture.elect(B));
        assertEquals(Verdict.NOT_ELECTABLE, fixture.apply(handOver(fixture, B)));
        assertEquals(Verdict.CONFIRMED, fixture.apply(handOver(fixture, C)));
        assertEquals(Verdict.CONFIRMED, fixture.elect(A));
        fixture.alterInSync(A, Set.of(A, B));
        fixture.startWiped(A);
        assertEquals(Verdict.CONFIRMED, fixture.elect(B));
        fixture.alterInSync(B, Set.of(A, B, C));
        assertEquals(Verdict.CONFIRMED, fixture.apply(command(1, Map.of())));
        assertEquals(Verdict.CONFIRMED, fixture.elect(B));
    }

    private static GroupCommand handOver(GroupFixture fixture, NodeId to) {
        GroupRecord now = fixture.group();
        return new GroupCommand.HandOver(
                GROUP,
                Objects.requireNonNull(now.master()),
                now.term(),
                now.version(),
                to,
                LogEnd.EMPTY);
    }

    @Test
    void removedMasterHandsOverFirstAndLeavesInSyncSet() {
        GroupFixture fixture = GroupFixture.running();
        GroupCommand without = new GroupCommand.Configure(GROUP, List.of(B, C));
        fixture.apply(command(0, Map.of(Configuration.key(GROUP, Configuration.MEMBERS), "b+c")));
        assertEquals(Verdict.INVALID, fixture.apply(without));
        assertEquals(Verdict.NOT_ELECTABLE, fixture.elect(A));
        assertEquals(Verdict.CONFIRMED, fixture.apply(handOver(fixture, B)));
        assertEquals(Verdict.CONFIRMED, fixture.apply(without));
        assertEquals(Set.of(B, C), fixture.group().inSync());
        assertEquals(Set.of(B, C), fixture.group().decision().members().keySet());
        assertEquals(Verdict.NOT_A_MEMBER, fixture.start(A));
        assertEquals(
                Verdict.CONFIRMED,
                fixture.apply(new GroupCommand.Configure(GROUP, List.of(B, C, A))));
        assertEquals(Verdict.CONFIRMED, fixture.startWiped(A));
        assertEquals(Set.of(B, C), fixture.group().inSync());
        assertEquals(Verdict.CONFIRMED, fixture.alterInSync(B, Set.of(A, B, C)));
    }

    @Test
    void onlyANodeWithAReplicaCanBeDrained() {
        apply(new GroupCommand.Configure(GROUP, List.of(A, B, C)));
        ConfigurationCatalogue.check(Configuration.drainedKey("b"), "true", state);
        assertRefused(Configuration.drainedKey("b"), "false");
        assertRefused(Configuration.drainedKey("other"), "true");
    }

    @Test
    void oneToFiveNodesCanVote() {
        ConfigurationCatalogue.check(Configuration.VOTERS, "a+b+c+d+e", state);
        assertRefused(Configuration.VOTERS, "a+b+c+d+e+f");
        assertRefused(Configuration.VOTERS, "a+a");
        assertRefused(Configuration.VOTERS, "");
    }

    @Test
    void retentionAcceptsOnlyNonNegativeIntegersInRange() {
        apply(new GroupCommand.Configure(GROUP, List.of(A)));
        String hours = Configuration.key(GROUP, GroupOptions.RETENTION_HOURS);
        String bytes = Configuration.key(GROUP, GroupOptions.RETENTION_BYTES);
        for (String value : List.of("0", "1", "500000")) {
            ConfigurationCatalogue.check(hours, value, state);
        }
        ConfigurationCatalogue.check(bytes, "1000000000000000", state);
        for (String value : List.of("", "-1", "01", "1.5", "500001", "9".repeat(30))) {
            assertRefused(hours, value);
        }
        assertRefused(bytes, "1000000000000001");
        assertRefused(hours, "3d");
        assertEquals("72", ConfigurationCatalogue.normalize(hours, "3d"));
    }

    @Test
    void storesAndValidatesZoneNetworks() {
        String west = Configuration.networksKey("West");
        for (List<String> networks :
                List.of(List.of("10.2.0.0/16", "2001:db8::/33"), List.<String>of())) {
            String value = Configuration.networksValue(networks);
            ConfigurationCatalogue.check(west, value, state);
            assertEquals(
                    Map.of("west", networks),
                    new Configuration(Map.of(west, value, MIN, "2"), List.of()).networks());
        }
        assertTrue(refusal(west, "10.2.0.0/33", state).contains("'10.2.0.0/33'"));
        assertRefused(west, "10.2.0.0/16+");
        assertRefused(west, "east@10.2.0.0/16");
        assertRefused("zone.West.networks", "10.2.0.0/16");
    }

    @Test
    void raftRequiresFsyncOnEveryReplica() {
        GroupFixture fixture = GroupFixture.running();
        String key = Configuration.key(GROUP, GroupOptions.STRATEGY);
        for (String strategy : List.of("sync", "async", "raft")) {
            ConfigurationCatalogue.check(key, strategy, fixture.state());
        }
        fixture.startAfterPowerCut(C, "boot-2");
        ConfigurationCatalogue.check(key, "async", fixture.state());
        assertTrue(refusal(key, "raft", fixture.state()).contains("node c"));
    }

    private void assertRefused(String key, String value) {
        assertFalse(refusal(key, value, state).isEmpty());
    }

    private static String refusal(String key, String value, ControllerState state) {
        WaystationException refusal =
                assertThrows(
                        WaystationException.class,
                        () -> ConfigurationCatalogue.check(key, value, state));
        assertEquals(WaystationException.Category.ERROR, refusal.category());
        return String.valueOf(refusal.getMessage());
    }

    private GroupRecord group(String name) {
        return Objects.requireNonNull(state.group(new GroupName(name)));
    }
}
