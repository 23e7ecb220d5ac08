package io.waystation.client;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.net.CallException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Converts transport errors and error responses to {@link WaystationException}. Stateless. */
final class Failures {

    private Failures() {}

    /** Unwraps and classifies an exception from a future or a call. */
    static WaystationException of(Throwable thrown) {
        Throwable cause = thrown;
        while (cause instanceof CompletionException || cause instanceof ExecutionException) {
            Throwable inner = cause.getCause();
            if (inner == null) {
                break;
            }
            cause = inner;
        }
        if (cause instanceof WaystationException) {
            return (WaystationException) cause;
        }
        CodedMessage message = CodedMessage.of(cause);
        if (cause instanceof CallException) {
            return new WaystationException(
                    ofCall(((CallException) cause).reason()),
                    WaystationException.NO_RESPONSE,
                    message,
                    cause);
        }
        if (cause instanceof WireException
                && ((WireException) cause).responseCode() == ResponseCode.MESSAGE_ILLEGAL) {
            // The request exceeded the maximum frame size, so it was not sent.
            return new WaystationException(
                    Failure.REFUSED, WaystationException.NO_RESPONSE, message, cause);
        }
        return new WaystationException(
                Failure.UNCERTAIN,
                WaystationException.NO_RESPONSE,
                "invalid response: " + cause,
                cause);
    }

    /** Classifies the failure of a send's route lookup, which cannot have stored the message. */
    static WaystationException ofRouteLookup(Throwable thrown) {
        WaystationException failure = of(thrown);
        return failure.mayHaveHappened()
                ? new WaystationException(
                        Failure.UNAVAILABLE,
                        failure.responseCode(),
                        failure.codedMessage(),
                        failure)
                : failure;
    }

    private static Failure ofCall(CallException.Reason reason) {
        switch (reason) {
            case NOT_CONNECTED:
                return Failure.UNAVAILABLE;
            case OVERLOADED:
                return Failure.OVERLOADED;
            default:
                return Failure.UNCERTAIN;
        }
    }

    /** Converts an error response to an exception. */
    static WaystationException of(RemotingCommand response) {
        int code = response.code();
        String remark = response.remark();
        String name = ResponseCode.describe(code);
        CodedMessage message =
                remark == null || remark.isEmpty()
                        ? CodedMessage.plain(name)
                        : CodedMessage.of(response).append(" [" + name + "]");
        return new WaystationException(ofCode(code), code, message, null);
    }

    private static Failure ofCode(int code) {
        switch (code) {
            case ResponseCode.SYSTEM_BUSY:
            case ResponseCode.FLOW_CONTROL:
            case ResponseCode.POLLING_FULL:
                return Failure.OVERLOADED;
            case ResponseCode.SERVICE_NOT_AVAILABLE:
            case ResponseCode.GO_AWAY:
            case ResponseCode.NOT_LEADER_FOR_QUEUE:
            case ResponseCode.NO_BUYER_ID:
            case ResponseCode.NOT_IN_CURRENT_UNIT:
                return Failure.UNAVAILABLE;
            case ResponseCode.TOPIC_NOT_EXIST:
            case ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST:
            case ResponseCode.SUBSCRIPTION_NOT_EXIST:
            case ResponseCode.QUERY_NOT_FOUND:
            case ResponseCode.CONSUMER_NOT_ONLINE:
            case ResponseCode.NO_MESSAGE:
                return Failure.NOT_FOUND;
            case ResponseCode.SYSTEM_ERROR:
                // The outcome is unknown: a broker also returns SYSTEM_ERROR if it lost replicas
                // during a write, and the message may then be stored.
                return Failure.UNCERTAIN;
            default:
                return Failure.REFUSED;
        }
    }

    /**
     * Waits for a future and returns its result, or throws its failure as a {@link
     * WaystationException}. An interrupt also throws, and leaves the thread's interrupt flag set.
     */
    static <T> T await(CompletableFuture<T> future, long timeoutMs) {
        try {
            return future.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw withCallerStack(of(e));
        } catch (TimeoutException e) {
            throw new WaystationException(
                    Failure.UNCERTAIN, "no response after " + timeoutMs + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WaystationException(
                    Failure.UNCERTAIN, "interrupted while waiting for a response");
        }
    }

    /** Wraps a failure in a new exception that has the caller's stack trace. */
    private static WaystationException withCallerStack(WaystationException e) {
        return new WaystationException(e.failure(), e.responseCode(), e.codedMessage(), e);
    }

    static String message(WaystationException e) {
        @Nullable String message = e.getMessage();
        return message == null ? e.failure().toString() : message;
    }
}
