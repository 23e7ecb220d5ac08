package io.waystation.broker.remoting.produce;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.Refusal;
import io.waystation.broker.group.Refusal.Reason;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.Refusals;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.route.BrokerRoute;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.net.CallException;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Passes sends on to the group's master that come to this replica, which was master when their
 * clients last asked: RocketMQ's ask every 30 seconds only. While another is being elected they
 * wait. Any thread; does not block.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each answers its request, whatever becomes of it
public final class SendForwarder implements AutoCloseable {
    /** More than an election takes, and less than RocketMQ's clients wait. */
    private static final long WAIT_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final long LOOK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** As long as RocketMQ's clients wait. */
    private static final long ANSWER_MS_MAX = 3_000;

    private static final long BYTES_MAX = 64 << 20;

    /** Of a request without a body. */
    private static final int REQUEST_BYTES = 1_024;

    private final BrokerOptions options;
    private final RouteRegistry routes;
    private final GroupEngine engine;
    private final NodeClock clock;
    private final SerialExecutor timers;
    private final MasterConnection connection;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<Sending> sendings = ConcurrentHashMap.newKeySet();

    /** A class, so that each is only itself. */
    private static final class Sending {
        final RemotingChannel from;
        final RemotingCommand request;
        final int opaque;
        final int bytes;
        final long untilNs;

        Sending(RemotingChannel from, RemotingCommand request, long untilNs) {
            this.from = from;
            this.request = request;
            this.opaque = request.opaque();
            this.bytes = REQUEST_BYTES + request.bodyLength();
            this.untilNs = untilNs;
        }
    }

    public SendForwarder(
            BrokerOptions options,
            RouteRegistry routes,
            GroupEngine engine,
            NodeClock clock,
            SerialExecutor timers,
            RemotingClient client) {
        this.options = options;
        this.routes = routes;
        this.engine = engine;
        this.clock = clock;
        this.timers = timers;
        connection = new MasterConnection(client);
    }

    /** Whether this replica is master and is not handing that role over. */
    boolean isServedHere() {
        return engine.isMaster() && !engine.isHandingOver();
    }

    /**
     * Takes a send over.
     *
     * @return false when it is for the master alone, no other replica is known, or too much waits:
     *     then nothing has happened
     */
    boolean forward(RemotingChannel from, RemotingCommand request) {
        if (SendRequestHeader.FOR_MASTER.equals(request.remark())
                || (others().findAny().isEmpty() && !engine.site().isStandby())
                || bytes.get() > BYTES_MAX) {
            return false;
        }
        Sending sending = new Sending(from, request, clock.monotonicNs() + WAIT_NS_MAX);
        bytes.addAndGet(sending.bytes);
        request.retain().withRemark(SendRequestHeader.FOR_MASTER);
        sendings.add(sending);
        pass(sending);
        return true;
    }

    private Stream<BrokerRoute> others() {
        return routes.replicas(options.group()).stream()
                .filter(replica -> !replica.node().equals(options.node()));
    }

    private void pass(Sending sending) {
        String master =
                others().filter(replica -> replica.brokerId() == BrokerOptions.Replicas.MASTER_ID)
                        .map(BrokerRoute::address)
                        .findFirst()
                        .orElse(engine.site().fence().primaryAddress());
        if (master.isEmpty()) {
            String reason =
                    engine.site().isStandby()
                            ? engine.site().refusal()
                            : "the group has no master now";
            again(sending, refused(sending, Reason.NOT_MASTER, reason));
            return;
        }
        connection
                .call(master, sending.request.retain(), ANSWER_MS_MAX)
                .whenComplete(
                        (response, failure) -> {
                            RemotingCommand answer =
                                    response == null ? failed(sending, master, failure) : response;
                            if (answer.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
                                again(sending, answer);
                            } else {
                                answer(sending, answer);
                            }
                        });
    }

    /** Tries again, unless it is time to give this answer, or its client finds the master here. */
    private void again(Sending sending, RemotingCommand otherwise) {
        if (clock.monotonicNs() - sending.untilNs >= 0 || isServedHere()) {
            answer(sending, otherwise);
        } else {
            otherwise.release();
            timers.schedule(LOOK_AGAIN_NS, () -> pass(sending));
        }
    }

    private void answer(Sending sending, RemotingCommand answer) {
        if (sendings.remove(sending)) {
            bytes.addAndGet(-sending.bytes);
            sending.request.release();
            sending.from.respond(answer.withOpaque(sending.opaque));
        } else {
            answer.release();
        }
    }

    private static RemotingCommand failed(
            Sending sending, String master, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        Reason reason =
                switch (cause instanceof CallException call ? call.reason() : null) {
                    case OVERLOADED -> Reason.BUSY;
                    case NOT_CONNECTED -> Reason.NOT_MASTER;
                    case TIMEOUT, CLOSED -> Reason.IN_DOUBT;
                    case null -> Reason.IN_DOUBT;
                };
        return refused(
                sending, reason, "forwarding to the master %s failed: %s".formatted(master, cause));
    }

    private static RemotingCommand refused(Sending sending, Reason reason, String text) {
        return SendResponseHeader.writeRefused(
                Refusals.response(sending.request, new Refusal(reason, text)));
    }

    @Override
    public void close() {
        connection.close();
        for (Sending sending : List.copyOf(sendings)) {
            answer(sending, refused(sending, Reason.STOPPED, "the broker is stopping"));
        }
    }
}
