package io.waystation.broker.group.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.pending.TransactionEnd;
import io.waystation.broker.group.pop.PopFixture;
import io.waystation.broker.group.pop.PopProbe;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests a primary whose log is synchronous. Each test takes the part of the link. */
final class SynchronousLogTest extends PopFixture {
    private static final SiteSetup PAIRED = new SiteSetup("a", "a", true, 0, false, true, 2_000);

    @BeforeEach
    void link() {
        site().fence().configure(PAIRED);
        authority().observeFeatureLevel(FeatureLevel.LATEST.number());
        done(authority().assign("a", done(authority().pause(1_000))));
        sendToOneQueue("old");
        done(authority().requireMirror(1));
    }

    @Test
    void acknowledgesAndDeliversASendOnlyWhenItIsConfirmed() {
        LogPoint first = send("a");
        send("b");
        assertEquals(List.of(), group.drainEvents());
        assertEquals(List.of("old"), group.bodies("T", 0));

        confirm(first);
        assertEquals(List.of("stored T/0@1"), group.drainEvents());
        assertEquals(List.of("old", "a"), group.bodies("T", 0));
    }

    @Test
    void refusesACommandAsSoonAsTheLeaseHasEnded() {
        authority()
                .permit(
                        new SiteAuthority.Permit(
                                1, group.environment.monotonicNs() + 1, Long.MAX_VALUE));
        done(site().reconfigure(() -> new SiteSetup("a", "a", true, 0, true, true, 2_000)));
        group.environment.advanceMs(1);
        group.executor.run();
        assertTrue(site().isWriting(), "the gate has not noticed yet");

        group.send("T", 0, "late");
        group.executor.run();

        assertEquals(List.of("refused NOT_MASTER"), group.drainEvents());
    }

    @Test
    void ignoresAConfirmationOfAnotherLogOrEpoch() {
        LogPoint end = send("a");
        authority().confirm(2, end);
        confirm(new LogPoint(end.position(), end.crc() + 1, end.messages(), end.bytes()));
        confirm(new LogPoint(end.position() + 1, end.crc(), end.messages(), end.bytes()));
        assertEquals(List.of(), group.drainEvents());
    }

    @Test
    void proposesSendsWithoutWaitingForEarlierConfirmations() {
        long end = 0;
        for (int i = 0; i < 100; i++) {
            long next = send("m" + i).position();
            assertTrue(next > end, "send " + i + " is committed at this site");
            end = next;
        }
        confirmAll();
        assertEquals(100, group.drainEvents().size());
    }

    @Test
    void suppressesEarlyAcknowledgementsFromTheRecordThatRequiresTheMirror() {
        waive();
        group.store.log().hold(true);
        var _ = authority().requireMirror(1);
        send("a");
        group.listener().onAcknowledged(group.store.log().bounds().endPosition());
        group.executor.run();
        assertEquals(List.of(), group.drainEvents());
    }

    @Test
    void holdsOffsetsLocksAndTopics() {
        long[] queues = {queue()};
        group.engine
                .offsets()
                .updateOffsets("g", queues, new long[] {1}, group.completion("offset"));
        group.engine.locks().lock("g", "client", queues, group.reply("lock"));
        group.send("U", 0, "creates a topic");
        group.executor.run();
        assertEquals(List.of(), group.drainEvents());
        assertEquals(-1, offset());

        confirmAll();
        assertEquals(4, group.drainEvents().size());
        assertEquals(1, offset());
    }

    @Test
    void holdsAnUnorderedPopAndItsAcknowledgement() {
        PopProbe probe = pop(1);
        assertEquals(List.of(), group.drainEvents());
        confirmAll();
        assertEquals(List.of("got old"), group.drainEvents());

        acknowledge(probe.receipts());
        group.advanceMs(10);
        assertEquals(List.of(), group.drainEvents());
        confirmAll();
        assertEquals(1, group.drainEvents().size());
        assertEquals(1, offset());
    }

    @Test
    void holdsTheDeliveryOfATimerAndOfATransaction() {
        MessageDraft half =
                GroupFixture.draft("half", "")
                        .half(new MessageDraft.Half("P", MessageDraft.Half.NO_IMMUNITY));
        MessageDraft timer =
                GroupFixture.draft("timer", "").deliverAt(group.environment.wallMs() + 500);
        group.send("T", 0, List.of(half));
        group.send("T", 0, List.of(timer));
        group.executor.run();
        confirmAll();
        group.drainEvents();

        group.advanceMs(500);
        group.engine
                .pending()
                .endTransaction(
                        new TransactionEnd(half.position(), "P", true, false),
                        group.completion("end"));
        group.executor.run();
        assertEquals(List.of(), group.drainEvents());
        assertEquals(List.of("old"), group.bodies("T", 0));

        confirmAll();
        assertEquals(List.of("end done"), group.drainEvents());
        assertEquals(List.of("old", "timer", "half"), group.bodies("T", 0));
    }

    @Test
    void refusesWritesWhileTheMirrorIsSilentAndRecovers() {
        LogPoint end = send("held");
        group.advanceMs(1_900);
        assertEquals(List.of(), group.drainEvents());
        group.advanceMs(100);
        assertEquals(List.of("refused IN_DOUBT"), group.drainEvents());

        group.advanceMs(60_000);
        assertEquals(end, send("refused"), "the log does not grow");
        assertEquals(List.of("refused BUSY"), group.drainEvents());
        assertEquals("", site().unwritableReason(), "this site is not at fault");
        assertEquals(List.of("old"), group.bodies("T", 0));

        confirmAll();
        confirm(send("next"));
        assertEquals(List.of("old", "held", "next"), group.bodies("T", 0));
    }

    @Test
    void aWaiverReleasesHeldRecordsAndSurvivesARestart() {
        send("held");
        group.advanceMs(5_000);
        waive();
        assertEquals(List.of("old", "held"), group.bodies("T", 0));

        restartWith(PAIRED);
        send("next");
        assertEquals(List.of("stored T/0@2"), group.drainEvents());
    }

    @Test
    void aRestartedMasterServesOnlyReadsUntilItsLogIsConfirmed() {
        LogPoint end = send("held");
        restartWith(PAIRED);
        assertEquals(end, send("refused"));
        assertEquals(List.of("refused NOT_MASTER"), group.drainEvents());
        assertEquals(List.of("old"), group.bodies("T", 0));
        assertTrue(site().isReadOnly());
        assertEquals("", site().unwritableReason());

        confirm(end);
        send("next");
        assertEquals(List.of("old", "held"), group.bodies("T", 0), "the mode has survived");
    }

    @Test
    void aDelayedWaiverDoesNotEndALaterPeriod() {
        long first = site().state().synchronousFrom();
        long second = done(authority().requireMirror(1)).position();
        CompletableFuture<LogPoint> delayed = authority().waiveMirror(1, first);
        group.executor.run();
        assertTrue(delayed.isCompletedExceptionally());
        assertEquals(second, site().state().synchronousFrom());
    }

    @Test
    void aRestartedMasterAcceptsAWaiver() {
        send("held");
        restartWith(PAIRED);
        waive();
        send("next");
        assertEquals(List.of("old", "held", "next"), group.bodies("T", 0));
    }

    @Test
    void aNodeWithoutSiteSettingsKeepsHolding() {
        send("held");
        restartWith(SiteSetup.NONE);
        group.advanceMs(10_000);
        assertEquals(List.of("old"), group.bodies("T", 0));
    }

    @Test
    void anUnpairedPrimaryContinuesAlone() {
        send("held");
        done(site().reconfigure(() -> new SiteSetup("a", "a", false, 0, false, true, 2_000)));
        group.advanceMs(1_000);
        assertEquals(List.of("stored T/0@1"), group.drainEvents());
    }

    @Test
    void theStrategyMayNotTruncateHeldRecords() {
        send("held");
        assertEquals(group.store.log().bounds().lastIndex(), group.strategyLog().appliedIndex());
    }

    @Test
    void anIdleLogStopsGrowing() {
        confirm(send("a"));
        group.advanceMs(100);
        LogPoint end = site().state().committed();
        confirm(end);
        group.advanceMs(10_000);
        assertEquals(end, site().state().point());
        assertEquals(end.position(), group.store.log().bounds().endPosition());
    }

    @Test
    void stopsWithoutWaitingForTheMirror() {
        send("held");
        group.engine.stop(() -> group.events.add("stopped"));
        group.executor.run();
        assertEquals(List.of("refused IN_DOUBT", "not master", "stopped"), group.drainEvents());
    }

    @Test
    void aSwitchoverWaitsForHeldRecordsButNotForItsOwn() {
        send("held");
        CompletableFuture<LogPoint> paused = authority().pause(60_000);
        group.executor.run();
        assertFalse(paused.isDone());
        group.advanceMs(2_000);
        CompletableFuture<LogPoint> early = authority().assign("b", done(paused));
        group.executor.run();
        assertTrue(early.isCompletedExceptionally());

        confirmAll();
        LogPoint end = done(authority().assign("b", done(paused)));
        assertEquals(SiteRole.MIRROR, site().fence().role());
        assertEquals(end.position(), site().state().synchronousFrom());
    }

    @Test
    void aFencedPrimaryMarksItsWholeLogAsStale() {
        long fork = site().state().point().position();
        LogPoint end = send("held");
        authority().observe(2, "", "", "");
        group.executor.run();
        assertEquals(List.of("refused IN_DOUBT", "not master"), group.drainEvents());
        assertEquals(end.position(), site().state().committedLineage().endPosition());

        SiteEpoch winner = new SiteEpoch(1, 2, "b", fork + SiteCommands.FAILOVER_GAP, fork, 0);
        assertTrue(done(authority().invalidate(winner, fork)).position() > end.position());
        assertEquals(SiteRole.STALE, site().fence().role());
    }

    @Test
    void requiresAMirrorThatIsNotRefused() {
        waive();
        authority().observeFeatureLevel(FeatureLevel.BASE.number() - 1);
        assertRequireFails();
    }

    private void assertRequireFails() {
        CompletableFuture<LogPoint> result = authority().requireMirror(1);
        group.executor.run();
        assertTrue(
                String.valueOf(result.exceptionNow().getMessage()).contains("needs a mirror site"));
        assertEquals(-1, site().state().synchronousFrom());
    }

    private void restartWith(SiteSetup setup) {
        group.engine.replication().detach();
        group.executor.run();
        group = new GroupFixture(group.store, true, GroupSetup.Retention.FOREVER);
        site().fence().configure(setup);
        group.started().drainEvents();
    }

    /** Sends a message, and returns the end of the committed log. */
    private LogPoint send(String body) {
        group.send("T", 0, body);
        group.executor.run();
        return site().state().committed();
    }

    private void waive() {
        done(authority().waiveMirror(1, site().state().synchronousFrom()));
    }

    private void confirmAll() {
        confirm(site().state().committed());
    }

    private void confirm(LogPoint mirrored) {
        authority().confirm(1, mirrored);
        group.executor.run();
    }

    private <T> T done(CompletableFuture<T> result) {
        group.executor.run();
        return result.resultNow();
    }

    private SiteAuthority authority() {
        return site().authority();
    }

    private SiteGate site() {
        return group.engine.site();
    }
}
