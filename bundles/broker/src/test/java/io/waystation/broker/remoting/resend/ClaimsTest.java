package io.waystation.broker.remoting.resend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.remoting.resend.Claims.Claim;
import io.waystation.spi.env.NodeClock;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Set;

final class ClaimsTest implements NodeClock {
    private static final long KEY = 7;
    private static final long POSITION = 100;

    private long applied = POSITION;
    private long end = POSITION;
    private long nowNs;
    private final Claims claims = new Claims(() -> applied, () -> end, this);

    @Test
    void aWrittenMessageKeepsItsKeyUntilItIsAppliedHoweverLongThatTakes() {
        endSendAt(POSITION + 50, false);

        nowNs += Duration.ofHours(1).toNanos();
        assertFalse(isFree());

        applied = end;
        assertTrue(isFree());
    }

    @Test
    void anAcknowledgedMessageKeepsItsKeyWhileTheDiskStalls() {
        endSendAt(POSITION, true);
        nowNs += Duration.ofHours(1).toNanos();
        assertFalse(isFree());

        applied = POSITION + 50;
        assertTrue(isFree());
    }

    @Test
    void otherContentFollowsAtOnceAndHoldsTheKeyToo() {
        assertEquals(Claim.ONLY, claims.claim(KEY, 1));
        assertEquals(Claim.AFTER_ANOTHER, claims.claim(KEY, 0));
        claims.release(Set.of(KEY), 0, true);
        assertFalse(isFree());

        claims.release(Set.of(KEY), 0, true);
        assertTrue(isFree());
    }

    @Test
    void aMessageThatNeverReachedTheLogGivesItsKeyUp() {
        endSendAt(POSITION, false);
        assertFalse(isFree());

        nowNs += Duration.ofSeconds(11).toNanos();
        assertTrue(isFree());
    }

    private void endSendAt(long logEnd, boolean isAcknowledged) {
        assertTrue(isFree());
        end = logEnd;
        claims.release(Set.of(KEY), POSITION, isAcknowledged);
    }

    private boolean isFree() {
        claims.releaseApplied();
        return claims.claim(KEY, 0) == Claim.ONLY;
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long monotonicNs() {
        return nowNs;
    }
}
