package io.waystation.system.client;

/** The outcome of a local transaction, as reported by its producer. */
public enum Outcome {
    COMMIT,
    ROLLBACK,
    /** The producer has not determined the outcome yet. */
    UNKNOWN
}
