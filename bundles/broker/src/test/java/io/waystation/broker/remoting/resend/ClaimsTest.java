package io.waystation.broker.remoting.resend;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        endSendAt(POSITION + 50);

        nowNs += Duration.ofHours(1).toNanos();
        assertFalse(isFree());

        applied = end;
        assertTrue(isFree());
    }

    @Test
    void aMessageThatNeverReachedTheLogGivesItsKeyUp() {
        endSendAt(POSITION);
        assertFalse(isFree());

        nowNs += Duration.ofSeconds(11).toNanos();
        assertTrue(isFree());
    }

    private void endSendAt(long logEnd) {
        assertTrue(claims.tryClaim(KEY));
        end = logEnd;
        claims.release(Set.of(KEY), POSITION);
    }

    private boolean isFree() {
        claims.releaseApplied();
        return claims.tryClaim(KEY);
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
