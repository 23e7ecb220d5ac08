package io.waystation.management.cluster.plugin.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.management.cluster.plugin.rollout.PluginCatalog.Removal;
import io.waystation.management.cluster.plugin.rollout.Rollout.State;
import io.waystation.management.cluster.plugin.rollout.Rollout.Step;
import io.waystation.management.cluster.plugin.rollout.Rollout.StepState;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

final class RolloutTest {
    private static final PluginRelease OLD = new PluginRelease("a", "audit", "1.0.0", "11");
    private static final PluginRelease NEW = new PluginRelease("b", "audit", "2.0.0", "22");
    private static final Rollout STARTED =
            new Rollout(
                    NEW,
                    "rené",
                    1_798_000_000_000L,
                    State.INSTALLING,
                    Stream.of("n2", "n3", "n1")
                            .map(node -> step(node, StepState.WAITING))
                            .toList());
    private static final PluginCatalog CATALOG =
            new PluginCatalog(List.of(OLD), List.of(new Removal("old", List.of("n3"))), null);

    private static Step step(String node, StepState state) {
        return new Step(node, state, Text.EMPTY);
    }

    private static Rollout failing() {
        return STARTED.with(step("n2", StepState.INSTALLED))
                .with(new Step("n3", StepState.FAILED, Text.plain("broken")));
    }

    @Test
    void aReleaseJoinsTheCatalogOnlyAfterTheLastNode() {
        Rollout rollout =
                STARTED.with(step("n2", StepState.INSTALLED)).with(step("n3", StepState.DEFERRED));
        assertEquals(Optional.of(step("n1", StepState.WAITING)), rollout.turn());
        assertEquals(List.of(OLD), CATALOG.with(rollout).plugins());
        assertEquals(
                List.of(NEW),
                CATALOG.with(rollout.with(step("n1", StepState.INSTALLED))).plugins());
    }

    @Test
    void aFailureRollsBackInReverseOrder() {
        Rollout rollout =
                STARTED.with(step("n2", StepState.INSTALLED))
                        .with(step("n3", StepState.INSTALLED))
                        .with(step("n1", StepState.FAILED));
        assertEquals("n3", rollout.turn().orElseThrow().node());
        assertTrue(rollout.isOpenFor("n2"));
        assertFalse(rollout.isOpenFor("n1"));
        rollout = rollout.with(step("n3", StepState.RESTORE_DEFERRED));
        assertEquals("n2", rollout.turn().orElseThrow().node());
        rollout = rollout.with(step("n2", StepState.RESTORED));
        assertEquals(State.ROLLED_BACK, rollout.state());
        assertEquals(List.of(OLD), CATALOG.with(rollout).plugins());
    }

    @Test
    void aRemovalLastsUntilEveryNodeOfTheClusterHasDeletedThePlugin() {
        PluginCatalog catalog = CATALOG.remove("audit", List.of("n1", "n2")).removed("audit", "n1");
        assertEquals(
                new PluginCatalog(List.of(), List.of(new Removal("audit", List.of("n2"))), null),
                catalog);
        assertEquals(PluginCatalog.EMPTY, catalog.removed("audit", "n2"));
        Rollout done = new Rollout(NEW, "", 0, State.DONE, List.of());
        assertEquals(List.of(), catalog.with(done).removals());
    }

    @Test
    void theTurnOfALostNodeEndsAccordingToItsState() {
        Map.of(
                        StepState.WAITING, StepState.DEFERRED,
                        StepState.INSTALLING, StepState.FAILED,
                        StepState.INSTALLED, StepState.RESTORE_DEFERRED)
                .forEach((state, expected) -> {
                    AtomicLong nowNs = new AtomicLong();
                    TurnTimer timer = new TurnTimer(nowNs::get);
                    Step turn = step("n2", state);
                    assertEquals(Optional.empty(), timer.check(NEW, turn, false));
                    nowNs.addAndGet(TurnTimer.UNREACHABLE_MAX.toNanos());
                    assertEquals(Optional.empty(), timer.check(NEW, turn, true));
                    nowNs.addAndGet(TurnTimer.UNREACHABLE_MAX.toNanos() - 1);
                    assertEquals(Optional.empty(), timer.check(NEW, turn, false));
                    nowNs.incrementAndGet();
                    assertEquals(expected, timer.check(NEW, turn, false).orElseThrow().state());
                });
    }

    @Test
    void aReachableNodeThatNeverFinishesFailsTheRollout() {
        AtomicLong nowNs = new AtomicLong();
        TurnTimer timer = new TurnTimer(nowNs::get);
        Step turn = step("n2", StepState.INSTALLING);
        assertEquals(Optional.empty(), timer.check(NEW, turn, true));
        nowNs.addAndGet(TurnTimer.TURN_MAX.toNanos());
        assertEquals(StepState.FAILED, timer.check(NEW, turn, true).orElseThrow().state());
    }

    @Test
    void readsTheCatalogOfFeatureLevel3() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("plugin-catalog-3.json")) {
            String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
            assertEquals(
                    CATALOG.with(failing()),
                    PluginCatalog.of(
                            new KeyValues(1, Map.of("plugin-catalog.0", text), List.of())));
        }
    }
}
