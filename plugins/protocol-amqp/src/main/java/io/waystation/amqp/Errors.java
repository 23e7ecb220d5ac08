package io.waystation.amqp;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.CompletionException;

/** Chooses the error conditions that clients get. Stateless. */
final class Errors {
    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

    private Errors() {}

    static ProtocolException refusalOf(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof ProtocolException refusal) {
            return refusal;
        }
        LOG.error("A request of an AMQP client failed", thrown);
        return new ProtocolException(Reason.INTERNAL, "Internal error: see the node's log");
    }

    static ErrorCondition of(Throwable thrown) {
        ProtocolException refusal = refusalOf(thrown);
        Symbol condition =
                switch (refusal.reason()) {
                    case FORBIDDEN -> AmqpError.UNAUTHORIZED_ACCESS;
                    case INVALID, FILTER_INVALID, CLIENT_ID_INVALID -> AmqpError.INVALID_FIELD;
                    case UNSUPPORTED -> AmqpError.NOT_IMPLEMENTED;
                    case DESTINATION_INVALID -> AmqpError.NOT_FOUND;
                    case ILLEGAL_STATE -> AmqpError.ILLEGAL_STATE;
                    case FULL, LIMIT_EXCEEDED -> AmqpError.RESOURCE_LIMIT_EXCEEDED;
                    case ROLLED_BACK -> TransactionErrors.TRANSACTION_ROLLBACK;
                    case BRANCH_UNKNOWN -> TransactionErrors.UNKNOWN_ID;
                    default -> AmqpError.INTERNAL_ERROR;
                };
        Map<Symbol, Object> info =
                refusal.reason() == Reason.CLIENT_ID_INVALID
                        ? Map.of(Symbols.INVALID_FIELD, Symbols.CONTAINER_ID)
                        : null;
        return new ErrorCondition(condition, refusal.getMessage(), info);
    }

    static ProtocolException unsupported(String feature) {
        return new ProtocolException(Reason.UNSUPPORTED, feature + " is not supported");
    }
}
