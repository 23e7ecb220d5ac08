package io.waystation.broker.replica.verify;

/** The outcome of waiting for a replica to apply what its master has committed. */
public enum CatchUpResult {
    CAUGHT_UP,
    /** A master responded, but the replica did not reach its position in time. */
    BEHIND,
    /** No master responded. */
    NO_MASTER,
    /** The replica's log has diverged or is damaged, and is being replaced. */
    IN_REPAIR
}
