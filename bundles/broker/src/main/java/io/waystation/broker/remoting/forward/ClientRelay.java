package io.waystation.broker.remoting.forward;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.remoting.Refusals;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.net.CallException;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Extends one client's connection to the master. Requests are sent in their order of arrival, and
 * wait while there is no master. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each callback handles its failure
final class ClientRelay {
    /** How long an unused relay stays open: a client's route refresh and its next heartbeat. */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(65);

    /** The pause between connection attempts for which no request is waiting. */
    private static final long RECONNECT_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Idle clients register with a new master in this many turns. Otherwise their TLS handshakes
     * would all compete with those of the clients whose requests are waiting.
     */
    private static final int REGISTRATION_TURNS = 16;

    private static final long REGISTRATION_TURN_NS = TimeUnit.MILLISECONDS.toNanos(125);

    private final Shared shared;
    private final RemotingChannel client;
    private final Registration registration;
    private final Queue<ForwardedRequest> waiting =
            new PriorityQueue<>(1, Comparator.comparingLong(ForwardedRequest::sequence));
    private long sequence;
    private volatile long activeUntilNs;
    private long reconnectNs;
    private String address = "";
    private @Nullable RemotingChannel master;
    private boolean isConnecting;
    private boolean isPaused;
    private boolean isClosed;

    /**
     * What the relays of a replica share.
     *
     * @param bytes the memory of all forwarded requests
     * @param turns counts the registrations that have been given a turn
     */
    record Shared(
            MasterLocator locator,
            MasterConnector connector,
            NodeClock clock,
            SerialExecutor timers,
            AtomicLong bytes,
            AtomicInteger turns) {}

    ClientRelay(Shared shared, RemotingChannel client, Registration registration) {
        this.shared = shared;
        this.client = client;
        this.registration = registration;
        activeUntilNs = shared.clock.monotonicNs();
        reconnectNs = activeUntilNs;
    }

    Registration registration() {
        return registration;
    }

    /** Returns whether the client probably takes this replica for the master, and is wrong. */
    boolean isActive() {
        return nowNs() - activeUntilNs < 0 && client.isOpen();
    }

    void activate() {
        activeUntilNs = nowNs() + LINGER_NS;
    }

    /**
     * Forwards a request. The caller must then {@linkplain #poll poll} this relay.
     *
     * @param wasAccepted whether this replica had accepted it as master; it then precedes the
     *     others
     */
    synchronized void forward(RemotingCommand request, boolean wasAccepted) {
        activate();
        registration.signForCertificate(request);
        long order = (wasAccepted ? Long.MIN_VALUE : 0) + sequence++;
        waiting.add(new ForwardedRequest(client, request, order, nowNs(), shared.bytes));
        if (waiting.size() == 1) {
            advance(shared.locator.address());
        }
    }

    /** Passes on a heartbeat or an unregistration that this replica has answered. */
    synchronized void register(RemotingCommand request) {
        registration.signForCertificate(request.withRemark(SendRequestHeader.FOR_MASTER));
        registration.update(request);
        if (master != null) {
            master.sendOneWay(request);
        }
    }

    /**
     * Follows the master, and repeats or expires the requests that wait.
     *
     * @param current the master's address; empty if it is unknown
     * @return whether the relay needs further polls
     */
    synchronized boolean poll(String current) {
        if (waiting.isEmpty() && !isActive()) {
            disconnect();
            address = "";
            return isConnecting;
        }
        advance(current);
        return true;
    }

    private void advance(String current) {
        if (!current.isEmpty() && !isConnecting) {
            follow(current);
        }
        RemotingChannel open = master;
        if (open != null && current.equals(address)) {
            throttle(open);
            // A request that fails at once returns to the queue, and must not loop.
            for (int left = waiting.size(); left > 0; left--) {
                send(open, waiting.remove());
            }
        } else if (!isConnecting) {
            expire(shared.locator.absence());
        }
    }

    private void follow(String current) {
        boolean hasMoved = !current.equals(address);
        if (hasMoved || (master != null && !master.isOpen())) {
            disconnect();
        }
        if (hasMoved) {
            address = current;
            reconnectNs = nowNs() + registrationDelayNs();
        }
        boolean mustRegister =
                nowNs() - reconnectNs >= 0 && !registration.isEmpty() && !shared.locator.isHere();
        if (master == null && (mustRegister || !waiting.isEmpty())) {
            reconnectNs = nowNs() + RECONNECT_NS;
            CompletableFuture<RemotingChannel> opened = shared.connector.connect(current, client);
            isConnecting = true;
            opened.whenComplete(this::connected);
        }
    }

    private long registrationDelayNs() {
        if (registration.isEmpty() || registration.expectsCallback()) {
            return 0;
        }
        return Math.floorMod(shared.turns.getAndIncrement(), REGISTRATION_TURNS)
                * REGISTRATION_TURN_NS;
    }

    private synchronized void connected(RemotingChannel opened, @Nullable Throwable failure) {
        isConnecting = false;
        if (failure == null) {
            master = opened;
            registration.sendTo(opened);
        } else {
            expire(refusal(failure));
        }
    }

    private void disconnect() {
        RemotingChannel former = master;
        master = null;
        isPaused = false;
        if (former != null) {
            former.resumeReading();
            // Responses may still arrive, unless the client has gone.
            long graceMs = client.isOpen() ? MasterConnector.TIMEOUT_MS : 0;
            shared.timers.schedule(TimeUnit.MILLISECONDS.toNanos(graceMs), former::close);
        }
    }

    /** Leaves responses to the master's flow control while the client reads too slowly. */
    private void throttle(RemotingChannel open) {
        boolean mustPause = !client.flow().hasRoom();
        if (mustPause && !isPaused) {
            open.pauseReading();
        } else if (isPaused && !mustPause) {
            open.resumeReading();
        }
        isPaused = mustPause;
    }

    private void send(RemotingChannel open, ForwardedRequest request) {
        request.sendTo(open)
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        responded(request, response);
                    } else {
                        request.fail(refusal(failure));
                    }
                });
    }

    private synchronized void responded(ForwardedRequest request, RemotingCommand response) {
        if (isTransient(response) && !request.isExpired(nowNs()) && !isClosed && isActive()) {
            response.release();
            waiting.add(request);
        } else {
            request.complete(response);
            if (master != null) {
                throttle(master);
            }
        }
    }

    /** Returns whether a request had no effect, and may succeed when a master is ready. */
    private static boolean isTransient(RemotingCommand response) {
        return (response.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                        || response.code() == ResponseCode.SYSTEM_BUSY)
                && !String.valueOf(response.remark()).startsWith(Refusals.RATE_LIMITED);
    }

    private void expire(Refusal refusal) {
        while (!waiting.isEmpty() && (isClosed || waiting.element().isExpired(nowNs()))) {
            waiting.remove().fail(refusal);
        }
    }

    private synchronized Refusal refusal(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        Refusal.Reason reason =
                switch (cause instanceof CallException call ? call.reason() : null) {
                    case OVERLOADED -> Refusal.Reason.BUSY;
                    case NOT_CONNECTED -> Refusal.Reason.NOT_MASTER;
                    case TIMEOUT, CLOSED -> Refusal.Reason.IN_DOUBT;
                    case null -> Refusal.Reason.IN_DOUBT;
                };
        return new Refusal(
                reason, "forwarding to the master %s failed: %s".formatted(address, cause));
    }

    /** Refuses the requests that wait. */
    synchronized void close() {
        isClosed = true;
        expire(new Refusal(Refusal.Reason.STOPPED, "the broker is stopping"));
    }

    private long nowNs() {
        return shared.clock.monotonicNs();
    }
}
