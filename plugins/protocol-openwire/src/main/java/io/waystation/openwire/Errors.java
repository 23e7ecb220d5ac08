package io.waystation.openwire;

import io.waystation.spi.protocol.ProtocolException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletionException;

import javax.jms.InvalidClientIDException;
import javax.jms.InvalidDestinationException;
import javax.jms.InvalidSelectorException;
import javax.jms.JMSException;
import javax.jms.JMSSecurityException;
import javax.jms.ResourceAllocationException;
import javax.jms.TransactionRolledBackException;
import javax.transaction.xa.XAException;

/**
 * Chooses the exceptions that clients get. New clients translate the names of {@code javax.jms},
 * but old ones do not know {@code jakarta.jms}. Stateless.
 */
final class Errors {
    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

    /** OpenWire limits a text to 65,535 bytes. */
    private static final int CHARS_MAX = 4_000;

    private Errors() {}

    static ProtocolException refusalOf(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof ProtocolException refusal) {
            return refusal;
        }
        LOG.error("A command of an OpenWire client failed", thrown);
        return new ProtocolException(
                ProtocolException.Reason.INTERNAL, "Internal error: see the node's log");
    }

    @SuppressWarnings("UnnecessarilyFullyQualified") // The class of java.lang has the same name.
    static Exception forJms(ProtocolException refusal) {
        String message = textOf(refusal);
        return switch (refusal.reason()) {
            case FORBIDDEN -> new JMSSecurityException(message);
            case CLIENT_ID_INVALID -> new InvalidClientIDException(message);
            case DESTINATION_INVALID -> new InvalidDestinationException(message);
            case FILTER_INVALID -> new InvalidSelectorException(message);
            case ILLEGAL_STATE -> new javax.jms.IllegalStateException(message);
            case FULL, LIMIT_EXCEEDED -> new ResourceAllocationException(message);
            case ROLLED_BACK -> new TransactionRolledBackException(message);
            default -> new JMSException(message);
        };
    }

    /**
     * Only an exception's class and text are transmitted, so the client parses the code from the
     * text.
     */
    static Exception forXa(ProtocolException refusal) {
        int code =
                switch (refusal.reason()) {
                    case ROLLED_BACK -> XAException.XA_RBROLLBACK;
                    case BRANCH_UNKNOWN -> XAException.XAER_NOTA;
                    case HEURISTIC_COMMIT -> XAException.XA_HEURCOM;
                    case HEURISTIC_ROLLBACK -> XAException.XA_HEURRB;
                    case ILLEGAL_STATE -> XAException.XAER_PROTO;
                    case INVALID -> XAException.XAER_INVAL;
                    default -> XAException.XAER_RMFAIL;
                };
        return new XAException(textOf(refusal) + ", xaErrorCode:" + code);
    }

    private static String textOf(ProtocolException refusal) {
        String text = String.valueOf(refusal.getMessage());
        return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "…";
    }
}
