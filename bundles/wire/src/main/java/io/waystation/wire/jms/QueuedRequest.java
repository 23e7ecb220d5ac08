package io.waystation.wire.jms;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.Serialization;
import io.waystation.wire.WireException;

import java.util.concurrent.CompletableFuture;

/** A request of a {@link ResumableLink}. Guarded like its link. */
public class QueuedRequest {
    private final CompletableFuture<JmsFields> response = new CompletableFuture<>();
    final JmsOperation operation;
    final byte[] body;
    final long sequence;
    int transmissions;
    long transmittedNs;

    /**
     * Creates a request with its encoded fields.
     *
     * @param sequence the request's own number or, if its operation is not sequenced, the latest
     */
    public QueuedRequest(JmsOperation operation, byte[] body, long sequence) {
        this.operation = operation;
        this.body = body;
        this.sequence = sequence;
    }

    /** Completes with the response or the error. Only the link may complete it. */
    public final CompletableFuture<JmsFields> response() {
        return response;
    }

    protected void complete(JmsFields fields) {
        response.complete(fields);
    }

    protected void fail(WireException cause) {
        response.completeExceptionally(cause);
    }

    /** Called instead of an outcome if the request is bound to a socket that has been lost. */
    protected void drop() {}

    public final JmsOperation operation() {
        return operation;
    }

    public final long sequence() {
        return sequence;
    }

    /** Returns the driver's time at which the request was last sent. */
    public final long transmittedNs() {
        return transmittedNs;
    }

    /** Creates the unsigned frame for one transmission. */
    public final RemotingCommand toFrame() {
        return RemotingCommand.request(operation.code(), Serialization.BINARY).withBody(body);
    }

    /** Returns whether the request must not be sent again on another socket. */
    final boolean isBoundToSocket() {
        return operation == JmsOperation.FLOW
                || operation == JmsOperation.HEARTBEAT
                || operation == JmsOperation.WATCH_TEMPORARIES;
    }
}
