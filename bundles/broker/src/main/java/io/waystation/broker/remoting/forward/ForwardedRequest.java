package io.waystation.broker.remoting.forward;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.Refusals;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.PopResponseHeader;
import io.waystation.wire.header.PullResponseHeader;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.net.RemotingChannel;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A request on its way to the master. It retains the body until it is completed, which must happen
 * exactly once. Used by one thread at a time.
 */
final class ForwardedRequest {
    /**
     * The remark of a one-way request that was forwarded once. Its sender cannot learn of a
     * refusal, so a master that is itself handing over forwards it once more.
     */
    static final String FIRST_HOP = "forwarded";

    /** How long a request waits for a master. RocketMQ's clients time out after 3 s. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(2);

    /** Exceeds the longest time for which a master holds a long poll. */
    private static final long POLL_TIMEOUT_MS = 65_000;

    /** The estimated memory use of a request, excluding its body. */
    private static final int HEADER_BYTES = 1_024;

    private final RemotingChannel client;
    private final RemotingCommand request;
    private final RequestKind kind;
    private final int opaque;
    private final long pullOffset;
    private final long sequence;
    private final long deadlineNs;
    private final int bytes;
    private final AtomicLong totalBytes;

    ForwardedRequest(
            RemotingChannel client,
            RemotingCommand request,
            long sequence,
            long nowNs,
            AtomicLong totalBytes) {
        kind = RequestKind.of(request);
        pullOffset = kind == RequestKind.PULL ? request.requiredLong("queueOffset") : 0;
        this.client = client;
        this.request = request.retain();
        this.sequence = sequence;
        this.totalBytes = totalBytes;

        opaque = request.opaque();
        deadlineNs = nowNs + WAIT_NS;
        bytes = HEADER_BYTES + request.bodyLength();
        totalBytes.addAndGet(bytes);
        boolean mayHop = request.isOneWay() && !FIRST_HOP.equals(request.remark());
        request.withRemark(mayHop ? FIRST_HOP : SendRequestHeader.FOR_MASTER);
    }

    long sequence() {
        return sequence;
    }

    boolean isExpired(long nowNs) {
        return nowNs - deadlineNs >= 0;
    }

    /** Sends the request. A one-way request succeeds as soon as it is sent. */
    CompletableFuture<RemotingCommand> sendTo(RemotingChannel master) {
        if (request.isOneWay()) {
            master.sendOneWay(request.retain());
            return CompletableFuture.completedFuture(request.response(ResponseCode.SUCCESS));
        }
        boolean mayBeHeld = kind == RequestKind.POP || kind == RequestKind.PULL;
        return master.call(
                request.retain(), mayBeHeld ? POLL_TIMEOUT_MS : MasterConnector.TIMEOUT_MS);
    }

    /** Relays the master's response. */
    void complete(RemotingCommand response) {
        release();
        if (kind == RequestKind.POP && response.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
            response.release();
            client.respond(emptyPop(request).withOpaque(opaque));
        } else {
            client.respond(response.withOpaque(opaque));
        }
    }

    void fail(Refusal refusal) {
        RemotingCommand response = Refusals.response(request, refusal);
        if (kind == RequestKind.SEND) {
            complete(SendResponseHeader.writeRefused(response));
        } else if (kind == RequestKind.POP) {
            complete(emptyPop(request));
        } else if (kind == RequestKind.PULL && refusal.reason() == Refusal.Reason.IN_DOUBT) {
            // The connection was closed during the long poll.
            complete(
                    PullResponseHeader.write(
                            request.response(ResponseCode.PULL_NOT_FOUND),
                            0,
                            pullOffset,
                            0,
                            pullOffset));
        } else {
            release();
            ClientCompatibility.fail(
                    client, request.withOpaque(opaque), response.code(), refusal.text());
        }
    }

    /**
     * Returns the response after which a client polls again at once; an error pauses it for 3 s.
     */
    static RemotingCommand emptyPop(RemotingCommand request) {
        return PopResponseHeader.writeRest(
                PopResponseHeader.write(request.response(ResponseCode.POLLING_TIMEOUT), 0, 0, 0),
                0);
    }

    private void release() {
        totalBytes.addAndGet(-bytes);
        request.release();
    }
}
