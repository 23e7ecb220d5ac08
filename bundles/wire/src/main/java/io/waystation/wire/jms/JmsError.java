package io.waystation.wire.jms;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

/** The error codes of JMS responses, with the exception that an application should see. */
public enum JmsError {
    /**
     * The outcome is unknown and the socket is no longer usable. The client must reconnect and
     * resend the request.
     */
    RECONNECT(ResponseCode.SERVICE_NOT_AVAILABLE),
    /** The broker is too old or its upgrade is not finalized. Reported as {@code JMSException}. */
    UNSUPPORTED(ResponseCode.REQUEST_CODE_NOT_SUPPORTED),
    /**
     * The user lacks a permission or is not authenticated. Reported as {@code
     * JMSSecurityException}.
     */
    SECURITY(ResponseCode.NO_PERMISSION),
    /** The request is malformed. Reported as {@code JMSException} or {@code XAER_INVAL}. */
    INVALID_REQUEST(ResponseCode.INVALID_PARAMETER),
    /**
     * A failure that has no more specific code. Reported as {@code JMSException} or {@code
     * XAER_RMFAIL}.
     */
    INTERNAL(ResponseCode.SYSTEM_ERROR),
    /** The connection cannot be resumed. The outcome of its unanswered requests is unknown. */
    CONNECTION_UNKNOWN(21000),
    /** The client id is invalid or in use. Reported as {@code InvalidClientIDException}. */
    INVALID_CLIENT_ID(21001),
    /**
     * The destination or durable subscription does not exist. Reported as {@code
     * InvalidDestinationException}.
     */
    INVALID_DESTINATION(21002),
    /** The message selector is invalid. Reported as {@code InvalidSelectorException}. */
    INVALID_SELECTOR(21003),
    /**
     * The request is not allowed in the current state. Reported as {@code IllegalStateException} or
     * {@code XAER_PROTO}.
     */
    ILLEGAL_STATE(21004),
    /** The destination or disk is full; a new request may succeed later. */
    FULL(21005),
    /** A size or count limit was exceeded. Reported as {@code ResourceAllocationException}. */
    LIMIT_EXCEEDED(21006),
    /**
     * The transaction was rolled back. Reported as {@code TransactionRolledBackException} or {@code
     * XA_RBROLLBACK}.
     */
    ROLLED_BACK(21007),
    /** A body chunk was requested for a message that is no longer available. */
    MESSAGE_GONE(21008),
    /** The XA branch is unknown. Reported as {@code XAER_NOTA}. */
    XID_UNKNOWN(21009),
    /** The XA branch already exists. Reported as {@code XAER_DUPID}. */
    XID_DUPLICATE(21010),
    /** The XA branch was committed heuristically. Reported as {@code XA_HEURCOM}. */
    HEURISTIC_COMMIT(21011),
    /** The XA branch was rolled back heuristically. Reported as {@code XA_HEURRB}. */
    HEURISTIC_ROLLBACK(21012),

    /**
     * A destination is full, and its policy lets the producer wait, or a large transaction is still
     * being distributed. The request had no effect, not even on its transaction, and the client
     * should send it again as a new request. Only a request with {@link JmsField#BLOCKED_MS} gets
     * this response.
     */
    BLOCKED(21013);

    private final int code;

    JmsError(int code) {
        this.code = code;
    }

    /** Returns the error for a response code other than 0; {@link #INTERNAL} if it is unknown. */
    public static JmsError of(int code) {
        for (JmsError error : values()) {
            if (error.code == code) {
                return error;
            }
        }
        return code == ResponseCode.SYSTEM_BUSY ? RECONNECT : INTERNAL;
    }

    /**
     * Returns the body of a successful response, and does not release that.
     *
     * @throws WireException with the code of any other response
     */
    public static byte[] bodyOf(RemotingCommand response) {
        if (response.code() != ResponseCode.SUCCESS) {
            String remark = response.remark();
            String message = remark == null ? ResponseCode.describe(response.code()) : remark;
            JmsError error = of(response.code());
            JmsAddress full =
                    (error == FULL || error == BLOCKED) && response.bodyLength() > 0
                            ? JmsFields.decode(response.bodyBytes()).find(JmsField.DESTINATION)
                            : null;
            throw full == null
                    ? new WireException(response.code(), message)
                    : new FullDestination(error, full, message);
        }
        return response.bodyBytes();
    }

    /** Returns the response from which {@link #bodyOf} throws this refusal again. */
    public static RemotingCommand response(RemotingCommand request, WireException refusal) {
        RemotingCommand response = refusal.response(request);
        if (!(refusal instanceof FullDestination)) {
            return response;
        }
        JmsAddress full = ((FullDestination) refusal).address();
        return response.withBody(new JmsFields().with(JmsField.DESTINATION, full).encode());
    }

    /** Like {@link #bodyOf}, but releases the response. */
    public static byte[] takeBodyOf(RemotingCommand response) {
        try {
            return bodyOf(response);
        } finally {
            response.release();
        }
    }

    /** Returns the remoting response code. */
    public int code() {
        return code;
    }

    /** Creates an exception with this response code. */
    public WireException exception(String message) {
        return new WireException(code, message);
    }

    public WireException exception(CodedMessage message) {
        return new WireException(code, message);
    }
}
