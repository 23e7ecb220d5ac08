package io.waystation.spi.protocol;

/**
 * The failure of a call on topics or queues. Its message is one line that can be shown to the
 * client.
 */
public final class ProtocolException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * Why a call failed. Later releases may add reasons, so a switch needs a default. Only {@link
     * #IN_DOUBT} may have had an effect. Calls on topics fail only with the reasons before {@link
     * #UNSUPPORTED}.
     */
    public enum Reason {
        /** The signature is missing or wrong, or its user does not exist. */
        UNAUTHENTICATED,
        /**
         * The user lacks a permission, the topic or consumer group is disabled, or the topic has
         * reached its storage quota.
         */
        FORBIDDEN,
        /** An argument is malformed or out of range. */
        INVALID,
        /** The message's body is too large. */
        TOO_LARGE,
        /** The filter expression or the selector is malformed. */
        FILTER_INVALID,
        /** The topic does not exist. */
        TOPIC_UNKNOWN,
        /** The consumer group does not exist, and brokers do not create it. */
        GROUP_UNKNOWN,
        /** The receipt is malformed, already acknowledged or expired. */
        RECEIPT_INVALID,
        /** The transaction has ended, or the scheduled message was delivered or recalled. */
        ALREADY_ENDED,
        /** An operator's rate limit is reached. Retry after a pause. */
        RATE_LIMITED,
        /** This node or the master is overloaded. Retry after a pause. */
        BUSY,
        /** No master accepted the call in time. Retry. */
        UNAVAILABLE,
        /** The call may have taken effect. A retry can repeat that effect. */
        IN_DOUBT,
        /** The consumer group reads the topic with another filter. */
        FILTER_CONFLICT,
        /** The feature is not offered, or an upgrade is not finalized. */
        UNSUPPORTED,
        /** The client id is malformed or in use. */
        CLIENT_ID_INVALID,
        /**
         * The destination or subscription is malformed, does not exist, or belongs to another
         * connection.
         */
        DESTINATION_INVALID,
        /** The call is not allowed in the current state. */
        ILLEGAL_STATE,
        /** The destination or the disk is full. A later call may succeed. */
        FULL,
        /** A size or a number exceeds its limit. */
        LIMIT_EXCEEDED,
        /** The transaction or XA branch was rolled back. */
        ROLLED_BACK,
        /** The XA branch does not exist. */
        BRANCH_UNKNOWN,
        /** An operator has committed the XA branch. */
        HEURISTIC_COMMIT,
        /** An operator has rolled the XA branch back. */
        HEURISTIC_ROLLBACK,
        /** The broker has failed to execute the call. */
        INTERNAL
    }

    private final Reason reason;

    /** Creates an exception without a stack trace, because clients can cause it at a high rate. */
    public ProtocolException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
