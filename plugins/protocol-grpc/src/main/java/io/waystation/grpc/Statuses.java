package io.waystation.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;

import io.waystation.spi.protocol.ProtocolException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletionException;

/** Creates the statuses of responses. */
final class Statuses {
    static final Status OK = of(Code.OK, "OK");

    private static final Logger LOG = LoggerFactory.getLogger(Statuses.class);

    private Statuses() {}

    static Status of(Code code, String message) {
        return Status.newBuilder().setCode(code).setMessage(message).build();
    }

    /** Returns the status of an operation's result: OK if the failure is null. */
    static Status of(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> OK;
            case CompletionException e when e.getCause() != null -> of(e.getCause());
            case RefusedException e -> of(e.code(), String.valueOf(e.getMessage()));
            case ProtocolException e -> of(code(e.reason()), String.valueOf(e.getMessage()));
            default -> {
                LOG.error("Failed to serve a gRPC call", failure);
                yield of(Code.INTERNAL_SERVER_ERROR, "the call failed; see the node's log");
            }
        };
    }

    private static Code code(ProtocolException.Reason reason) {
        return switch (reason) {
            case UNAUTHENTICATED -> Code.UNAUTHORIZED;
            case FORBIDDEN -> Code.FORBIDDEN;
            case INVALID, ALREADY_ENDED -> Code.BAD_REQUEST;
            case TOO_LARGE -> Code.MESSAGE_BODY_TOO_LARGE;
            case FILTER_INVALID, FILTER_CONFLICT -> Code.ILLEGAL_FILTER_EXPRESSION;
            case TOPIC_UNKNOWN -> Code.TOPIC_NOT_FOUND;
            case GROUP_UNKNOWN -> Code.CONSUMER_GROUP_NOT_FOUND;
            case RECEIPT_INVALID -> Code.INVALID_RECEIPT_HANDLE;
            case RATE_LIMITED, BUSY -> Code.TOO_MANY_REQUESTS;
            case UNAVAILABLE -> Code.HA_NOT_AVAILABLE;
            case IN_DOUBT -> Code.PROXY_TIMEOUT;
            default -> Code.INTERNAL_SERVER_ERROR;
        };
    }

    /** Returns the status of a response that has a status for each entry. */
    static Status combine(List<Status> entries) {
        Status first = entries.getFirst();
        return entries.stream().allMatch(status -> status.getCode() == first.getCode())
                ? first
                : of(Code.MULTIPLE_RESULTS, "the entries have different results");
    }

    /** Returns the closest gRPC status, with which a stream can end. */
    static io.grpc.Status toTransport(Status failure) {
        io.grpc.Status status =
                switch (failure.getCode()) {
                    case UNAUTHORIZED -> io.grpc.Status.UNAUTHENTICATED;
                    case FORBIDDEN -> io.grpc.Status.PERMISSION_DENIED;
                    case TOPIC_NOT_FOUND, CONSUMER_GROUP_NOT_FOUND -> io.grpc.Status.NOT_FOUND;
                    case TOO_MANY_REQUESTS -> io.grpc.Status.RESOURCE_EXHAUSTED;
                    case HA_NOT_AVAILABLE, PROXY_TIMEOUT, INTERNAL_SERVER_ERROR ->
                            io.grpc.Status.UNAVAILABLE;
                    default -> io.grpc.Status.INVALID_ARGUMENT;
                };
        return status.withDescription(failure.getMessage());
    }
}
