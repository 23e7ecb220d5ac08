package io.waystation.simulation.jms;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.site.SiteSetup;
import io.waystation.internal.site.LogPoint;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The other end of a synchronous link. It confirms a node's committed log after a random delay, and
 * checks that the node applies no record before that.
 */
final class SimulatedMirror {
    static final SiteSetup PRIMARY = new SiteSetup("a", "a", true, 0, false, true, 2_000);

    private static final int ROUND_TRIP_NS_MAX = 20_000_000;

    private final JmsNode node;
    private long confirmedPosition;
    private long silentUntilNs;

    /** Links the node's group to this mirror, and makes its log synchronous. */
    SimulatedMirror(JmsNode node) {
        this.node = node;
        node.site = PRIMARY;
        node.mayRefuseWrites = false;
        node.crash();
        node.await(node.engine.replica()::isMaster);
        SiteGate site = node.engine.site();
        site.authority().observeFeatureLevel(6);
        await(site.authority().assign("a", await(site.authority().pause(60_000))));
        confirmedPosition = await(site.authority().requireMirror(1)).position();
        node.mayRefuseWrites = true;
        node.onApplied = this::checkConfirmed;
        fetch();
    }

    void silenceFor(long ms) {
        silentUntilNs = node.loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private LogPoint await(CompletableFuture<LogPoint> result) {
        node.await(result::isDone);
        return result.resultNow();
    }

    private void fetch() {
        LogPoint end = node.engine.site().state().committed();
        node.loop.after(
                node.random.nextInt(ROUND_TRIP_NS_MAX),
                () -> {
                    if (node.loop.nowNs() >= silentUntilNs) {
                        confirmedPosition = Math.max(confirmedPosition, end.position());
                        node.engine.site().authority().confirm(1, end);
                    }
                    fetch();
                });
    }

    private void checkConfirmed(BatchRecord record) {
        assertTrue(
                record.endPosition() <= confirmedPosition || record.contains(EntryKind.SITE_SYNC),
                "the mirror lacks the applied " + record);
    }
}
