package io.waystation.gateway.queue;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.FullDestination;
import io.waystation.wire.jms.JmsError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletionException;

/** Converts the master's errors to those of the SPI. Stateless. */
final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    private Refusals() {}

    static ProtocolException of(Throwable thrown) {
        return switch (thrown) {
            case CompletionException wrapper when wrapper.getCause() != null ->
                    of(wrapper.getCause());
            case ProtocolException known -> known;
            case WireException refusal ->
                    new ProtocolException(
                            reasonOf(JmsError.of(refusal.responseCode())),
                            String.valueOf(refusal.getMessage()));
            default -> {
                LOG.error("A call of a protocol plugin's client failed", thrown);
                yield new ProtocolException(Reason.INTERNAL, "Internal error: see the node's log");
            }
        };
    }

    /** Returns whether a call has failed with an error. */
    static boolean is(JmsError error, @Nullable Throwable thrown) {
        return causeOf(thrown) instanceof WireException refusal
                && refusal.responseCode() == error.code();
    }

    /** Returns the name of the destination that had no room for a send, if the master names it. */
    static @Nullable String fullDestinationOf(Throwable thrown) {
        return causeOf(thrown) instanceof FullDestination full ? full.address().name() : null;
    }

    private static @Nullable Throwable causeOf(@Nullable Throwable thrown) {
        return thrown instanceof CompletionException ? thrown.getCause() : thrown;
    }

    /** Returns the label under which the metrics count a refusal. */
    static Reason labelOf(ProtocolException refusal) {
        return switch (refusal.reason()) {
            case FORBIDDEN, FILTER_INVALID -> refusal.reason();
            case FULL -> Reason.BUSY;
            case LIMIT_EXCEEDED -> Reason.TOO_LARGE;
            case INTERNAL -> Reason.IN_DOUBT;
            case ROLLED_BACK, BRANCH_UNKNOWN, HEURISTIC_COMMIT, HEURISTIC_ROLLBACK ->
                    Reason.ALREADY_ENDED;
            default -> Reason.INVALID;
        };
    }

    private static Reason reasonOf(JmsError error) {
        return switch (error) {
            case SECURITY -> Reason.FORBIDDEN;
            case INVALID_REQUEST -> Reason.INVALID;
            case UNSUPPORTED -> Reason.UNSUPPORTED;
            case INVALID_CLIENT_ID -> Reason.CLIENT_ID_INVALID;
            case INVALID_DESTINATION -> Reason.DESTINATION_INVALID;
            case INVALID_SELECTOR -> Reason.FILTER_INVALID;
            case ILLEGAL_STATE, XID_DUPLICATE, MESSAGE_GONE -> Reason.ILLEGAL_STATE;
            case FULL, BLOCKED -> Reason.FULL;
            case LIMIT_EXCEEDED -> Reason.LIMIT_EXCEEDED;
            case ROLLED_BACK -> Reason.ROLLED_BACK;
            case XID_UNKNOWN -> Reason.BRANCH_UNKNOWN;
            case HEURISTIC_COMMIT -> Reason.HEURISTIC_COMMIT;
            case HEURISTIC_ROLLBACK -> Reason.HEURISTIC_ROLLBACK;
            case INTERNAL, RECONNECT, CONNECTION_UNKNOWN -> Reason.INTERNAL;
        };
    }
}
