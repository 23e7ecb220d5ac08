package io.waystation.system.client;

/** How a transaction ended, as its producer says. */
public enum Outcome {
    COMMIT,
    ROLLBACK,
    /** It does not know yet. */
    UNKNOWN
}
