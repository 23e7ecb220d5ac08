package io.waystation.wire.message;

/** Why a message became a dead letter of a consumer group. The names are stored. */
public enum DeadLetterCause {
    /** The consumer reported a failure of the last attempt that the retry limit allows. */
    RETRY_LIMIT,
    /** The last attempt that the retry limit allows was not acknowledged in time. */
    NOT_ACKNOWLEDGED,
    /** The consumer asked for no further attempt. */
    REJECTED,
    /** An operator skipped the message. */
    SKIPPED,
    /** The cause was not recorded. */
    UNKNOWN
}
