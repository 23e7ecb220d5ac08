package io.waystation.wire.net;

import io.waystation.wire.RemotingCommand;

import java.util.concurrent.CompletableFuture;

/** A call that waits for its response. */
final class PendingCall {

    final CompletableFuture<RemotingCommand> future = new CompletableFuture<>();
    final long deadlineNs;

    PendingCall(long deadlineNs) {
        this.deadlineNs = deadlineNs;
    }

    /** Completes the future, or releases the response if the future is already done. */
    void complete(RemotingCommand response) {
        if (!future.complete(response)) {
            response.release();
        }
    }

    void fail(CallException.Reason reason, String message) {
        future.completeExceptionally(new CallException(reason, message));
    }
}
