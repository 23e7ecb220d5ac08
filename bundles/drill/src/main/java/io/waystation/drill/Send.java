package io.waystation.drill;

import org.jspecify.annotations.Nullable;

/**
 * The timing and outcome of one send.
 *
 * @param startNs the time at which the message was passed to the client
 * @param endNs the time at which the send completed or failed; 0 while it is in flight
 * @param location the message's location according to the acknowledgement; null without one
 * @param resent whether the client resent the message because a response was missing
 */
public record Send(
        MessageLabel label,
        long startNs,
        long endNs,
        Outcome outcome,
        @Nullable MessageLocation location,
        boolean resent) {

    /** The outcome of a send as the producer sees it. */
    public enum Outcome {
        ACKNOWLEDGED,
        /** The send was rejected, and the client reports that the message is not stored. */
        FAILED,
        /** The send got no definite response, so the message may or may not be stored. */
        UNKNOWN
    }

    static Send started(MessageLabel label, long startNs) {
        return new Send(label, startNs, 0, Outcome.UNKNOWN, null, false);
    }

    Send acknowledged(MessageLocation acknowledgedAt, boolean wasResent, long nowNs) {
        return new Send(label, startNs, nowNs, Outcome.ACKNOWLEDGED, acknowledgedAt, wasResent);
    }

    Send failed(boolean mayHaveHappened, long nowNs) {
        Outcome result = mayHaveHappened ? Outcome.UNKNOWN : Outcome.FAILED;
        return new Send(label, startNs, nowNs, result, null, false);
    }

    boolean isAcknowledged() {
        return outcome == Outcome.ACKNOWLEDGED;
    }
}
