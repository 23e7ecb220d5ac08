package io.waystation.broker.remoting.forward;

import io.netty.buffer.Unpooled;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.timer.OnDemandTimer;
import io.waystation.internal.access.ClientAccess;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides which requests a replica forwards to the master, and drives the relay of each client. It
 * must get only requests that access control has admitted. Thread-safe and non-blocking.
 */
public final class RequestForwarder implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * After this many polls without a master, 5 s, requests are refused without a wait, so that
     * producers turn to other groups at once.
     */
    private static final int VACANT_POLLS_MAX = 250;

    private static final long BYTES_MAX = 64 << 20;

    private final MasterLocator locator;
    private final ClientAccess access;
    private final ClientRelay.Shared shared;
    private final OtherGroups otherGroups;
    private final OnDemandTimer timer;
    private final Set<ClientRelay> relays = ConcurrentHashMap.newKeySet();
    private final Set<ClientRelay> polled = ConcurrentHashMap.newKeySet();
    private final AtomicInteger vacantPolls = new AtomicInteger();

    /** Creates a forwarder, which takes ownership of the connector. */
    public RequestForwarder(
            BrokerContext context, SiteGate site, MasterConnector connector, ClientAccess access) {
        locator = new MasterLocator(context, site);
        this.access = access;
        otherGroups = new OtherGroups(context, connector, access);
        shared =
                new ClientRelay.Shared(
                        locator,
                        connector,
                        context.clock(),
                        context.timers(),
                        new AtomicLong(),
                        new AtomicInteger());
        timer = new OnDemandTimer(context.timers(), POLL_NS, this::poll);
    }

    public OtherGroups otherGroups() {
        return otherGroups;
    }

    /** Returns whether a request is marked as forwarded by another replica. */
    public static boolean isForwarded(RemotingCommand request) {
        return SendRequestHeader.FOR_MASTER.equals(request.remark())
                || ForwardedRequest.FIRST_HOP.equals(request.remark());
    }

    /** Returns a handler that passes the requests which it does not forward to {@code local}. */
    public RequestHandler before(RequestHandler local) {
        return (channel, request) -> handle(channel, request, local);
    }

    private void handle(RemotingChannel channel, RemotingCommand request, RequestHandler local)
            throws Exception {
        RequestKind kind = RequestKind.of(request);
        if (kind == RequestKind.LOCAL) {
            local.handle(channel, request);
            return;
        }
        if (kind == RequestKind.PULL
                && ClientCompatibility.isBefore5(request)
                && refusesOldPulls()) {
            channel.respond(
                    request.response(
                            ResponseCode.SERVICE_NOT_AVAILABLE,
                            "the master has changed; pull again"));
            return;
        }
        ClientRelay relay = relayOf(channel);
        if (request.bodyLength() > 0) {
            unpool(request, kind);
        }
        boolean needsMaster =
                switch (kind) {
                    case COMMAND, BATCH, POP -> true;
                    case OFFSET_QUERY -> relay.isActive() && !locator.address().isEmpty();
                    case PULL, READ -> relay.isActive() && locator.isNeededForReads();
                    case SEND, MEMBERSHIP, LOCAL -> false;
                };
        if (!needsMaster || !forward(channel, request)) {
            local.handle(channel, request);
        }
        if (kind == RequestKind.MEMBERSHIP) {
            relay.register(request);
        }
    }

    /** Makes a request outlive its handler, and drops a body that has no meaning. */
    private static void unpool(RemotingCommand request, RequestKind kind) {
        switch (kind) {
            case BATCH, MEMBERSHIP ->
                    request.withBody(
                            Unpooled.unreleasableBuffer(
                                    Unpooled.wrappedBuffer(request.bodyBytes())));
            case COMMAND, POP -> request.withBody(Unpooled.EMPTY_BUFFER);
            default -> {
                // A send retains its body, and a read is not forwarded later.
            }
        }
    }

    private ClientRelay relayOf(RemotingChannel channel) {
        ClientRelay known = channel.attribute(ClientRelay.class);
        if (known != null) {
            return known;
        }
        ClientRelay relay = new ClientRelay(shared, channel, new Registration(channel, access));
        channel.attach(ClientRelay.class, relay);
        channel.attach(Refusals.Fallback.class, this::takeOver);
        relays.add(relay);
        channel.onClose(() -> relays.remove(relay));
        return relay;
    }

    /**
     * Forwards a request and relays the response, unless this replica serves as the master.
     *
     * @return false, without any effect, if the caller must handle the request
     */
    public boolean forward(RemotingChannel channel, RemotingCommand request) {
        return !locator.isHere() && mayForward(request) && submit(channel, request, false);
    }

    /** Forwards a request that was in progress here while the master changed. */
    private boolean takeOver(RemotingChannel channel, RemotingCommand request, Refusal refusal) {
        boolean isDueToChange =
                switch (refusal.reason()) {
                    case NOT_MASTER -> true;
                    case BUSY ->
                            (!locator.isHere() || locator.isNewlyElected())
                                    && !refusal.text().startsWith(Refusals.RATE_LIMITED);
                    default -> false;
                };
        if (!isDueToChange || !mayForward(request)) {
            return false;
        }
        if (RequestKind.of(request) == RequestKind.POP) {
            // The master would poll for the whole time again, and deliver after the client's
            // timeout.
            shared.timers()
                    .schedule(POLL_NS, () -> channel.respond(ForwardedRequest.emptyPop(request)));
            return true;
        }
        return submit(channel, request, true);
    }

    private boolean mayForward(RemotingCommand request) {
        return RequestKind.of(request) != RequestKind.LOCAL
                && shared.bytes().get() <= BYTES_MAX
                && vacantPolls.get() <= VACANT_POLLS_MAX
                && locator.hasCandidates();
    }

    private boolean submit(RemotingChannel channel, RemotingCommand request, boolean wasAccepted) {
        ClientRelay relay = channel.attribute(ClientRelay.class);
        if (relay == null) {
            // The connection has closed.
            return false;
        }
        relay.forward(request, wasAccepted);
        startPolling(relay);
        return true;
    }

    /**
     * Records that a master may have to contact a producer, for a transaction check or a reply.
     *
     * @param replyTo the client id in a request; null for a half message
     */
    public void expectCallback(RemotingChannel channel, String group, @Nullable String replyTo) {
        ClientRelay relay = channel.attribute(ClientRelay.class);
        if (relay != null) {
            relay.registration().addProducer(group, replyTo);
        }
    }

    /** Returns whether the pulls of some clients are forwarded now. */
    public boolean forwardsReads() {
        return !polled.isEmpty() && locator.isNeededForReads() && !locator.address().isEmpty();
    }

    /** Returns whether a client is among those for which {@link #forwardsReads} holds. */
    public static boolean hasStaleRoute(RemotingChannel channel) {
        ClientRelay relay = channel.attribute(ClientRelay.class);
        return relay != null && relay.isActive();
    }

    /**
     * Returns whether the pulls of clients before 5.0 fail now. They repeat a failed pull after 3
     * s, but wait 30 s for one whose connection a load balancer has closed
     * (docs/design/clients.md#floating-addresses-and-load-balancers).
     */
    public boolean refusesOldPulls() {
        return locator.isBeingCutOff();
    }

    /** Called when this replica becomes the master. */
    public void elected() {
        locator.elected();
    }

    /** Returns whether a former master may be about to register its clients here. */
    public boolean expectsClients() {
        return locator.isNewlyElected();
    }

    /** Registers all clients with the next master. Called when this replica stops being master. */
    public void deposed() {
        locator.deposed();
        if (locator.hasCandidates()) {
            for (ClientRelay relay : relays) {
                relay.activate();
                startPolling(relay);
            }
        }
    }

    private void startPolling(ClientRelay relay) {
        polled.add(relay);
        timer.start();
    }

    private boolean poll() {
        String master = locator.address();
        for (ClientRelay relay : List.copyOf(polled)) {
            if (!relay.poll(master)) {
                polled.remove(relay);
                // A request may have arrived before the removal.
                if (relay.poll(master)) {
                    polled.add(relay);
                }
            }
        }
        boolean hasWork = !polled.isEmpty();
        vacantPolls.updateAndGet(polls -> hasWork && master.isEmpty() ? polls + 1 : 0);
        return hasWork;
    }

    @Override
    public void close() {
        polled.forEach(ClientRelay::close);
        shared.connector().close();
    }
}
