package io.waystation.wire.net;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * One connection, on the client or server side. Thread-safe; no method blocks. A method that
 * accepts a command takes ownership of it and its body, even on failure. Commands sent while
 * handling one read, or queued together by other threads, are flushed in one write.
 */
@ProviderType
public interface RemotingChannel {

    /**
     * Sends a response created by {@link RemotingCommand#response}. It is dropped if the request
     * was one-way or the channel is closed.
     */
    void respond(RemotingCommand response);

    /** Responds once a body is available. A {@link WireException} selects the code of a failure. */
    default void respondLater(RemotingCommand request, CompletableFuture<byte[]> body) {
        CompletableFuture<?> unused =
                body.whenComplete((bytes, thrown) -> {
                    Throwable failure =
                            thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    if (thrown == null) {
                        respond(request.response(ResponseCode.SUCCESS).withBody(bytes));
                    } else if (failure instanceof WireException) {
                        respond(((WireException) failure).response(request));
                    } else {
                        respond(
                                request.response(
                                        ResponseCode.SYSTEM_ERROR, String.valueOf(failure)));
                    }
                });
    }

    /** Sends a one-way request. It is dropped if the channel is closed. */
    void sendOneWay(RemotingCommand request);

    /**
     * Sends a request and returns a future for its response, which the caller must release. The
     * future completes on the I/O thread, so dependent actions must not block. It fails with {@link
     * CallException} on a timeout, a closed channel or too many calls in flight (see {@link
     * RemotingOptions#callsMax}).
     */
    CompletableFuture<RemotingCommand> call(RemotingCommand request, long timeoutMs);

    InetSocketAddress remoteAddress();

    InetSocketAddress localAddress();

    /** Returns the user whom the peer's certificate authenticates, or an empty string. */
    default String certificateUser() {
        return "";
    }

    boolean isOpen();

    /**
     * Returns false while the peer reads too slowly. Callers should then postpone non-urgent sends.
     */
    boolean isWritable();

    /**
     * Returns the flow control through which a server sends large responses.
     *
     * @throws UnsupportedOperationException if this package did not create the channel
     */
    default FlowControl flow() {
        throw new UnsupportedOperationException("This channel has no flow control");
    }

    /**
     * Stops reading from this connection to apply backpressure. Requests that were already received
     * may still be dispatched. Pauses do not nest.
     */
    void pauseReading();

    void resumeReading();

    /** Returns the value attached under a type, or null. */
    <T> @Nullable T attribute(Class<T> type);

    /** Attaches a value to this connection, replacing any previous value of that type. */
    <T> void attach(Class<T> type, T value);

    /**
     * Registers a listener that runs once on the I/O thread when the connection closes, or
     * immediately if it is already closed.
     */
    void onClose(Runnable listener);

    /** Flushes pending writes and closes the connection, within about a second. */
    void close();
}
