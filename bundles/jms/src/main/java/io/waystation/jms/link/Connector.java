package io.waystation.jms.link;

import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WireException;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.ResumableLink;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.CallException;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestHandler;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

import javax.jms.JMSException;

/**
 * Finds and connects to the master of the home group, which is the broker group that holds all JMS
 * destinations. Methods block and throw {@link WireException}. Used by one thread at a time.
 */
final class Connector implements AutoCloseable {

    /**
     * How long the client waits for an unresponsive master. It then reconnects, even if the name
     * servers still list that broker as the master.
     */
    static final int RESPONSE_TIMEOUT_MS = 10_000;

    /**
     * The interval at which the client asks a name server whether an unresponsive master has been
     * replaced.
     */
    static final int ROUTE_CHECK_MS = 250;

    private static final int LOOKUP_TIMEOUT_MS = 1_000;

    /** The connect timeout while there is a second address to try. */
    private static final int ALTERNATIVE_TIMEOUT_MS = 3_000;

    private static final long AVOID_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long MASTER_ID = 0;

    /** How long a lookup also serves the new connections of this process. */
    private static final long LOOKUP_VALID_NS = TimeUnit.SECONDS.toNanos(1);

    private static volatile @Nullable Lookup latest;

    private final String cluster;
    private final RemotingClient client;
    private final TlsOptions tls;
    private final Optional<Credentials> credentials;
    private final BooleanSupplier isOverdue;
    private final List<String> nameServers;

    /** The time at which each name server last failed to respond. */
    private final Map<String, Long> failedNs = new HashMap<>();

    /** The load balancer of the master that was last looked up, if it has one. */
    private @Nullable String balancer;

    private boolean avoidsBalancer;

    private static final class Lookup {
        final String cluster;
        final String master;
        final @Nullable String balancer;
        final long timeNs = System.nanoTime();

        Lookup(String cluster, String master, @Nullable String balancer) {
            this.cluster = cluster;
            this.master = master;
            this.balancer = balancer;
        }
    }

    /**
     * Creates a connector.
     *
     * @param isOverdue returns true when the connector must stop waiting for a broker
     */
    Connector(
            ConnectionUrl url,
            Optional<Credentials> credentials,
            RequestHandler handler,
            BooleanSupplier isOverdue)
            throws JMSException {
        this.isOverdue = isOverdue;
        this.credentials = credentials;
        cluster = url.toString();
        tls = url.tls();
        nameServers = new ArrayList<>(url.nameServers());
        Collections.shuffle(nameServers);
        // Set the write buffer's high-water mark above the limit on in-flight request bytes, so
        // that a backlog of writes never suspends reading from the socket.
        RemotingOptions options =
                new RemotingOptions()
                        .writeHighBytes(4 * ResumableLink.IN_FLIGHT_BYTES_MAX)
                        .credentials(() -> credentials)
                        .tls(tls);
        client = new RemotingClient(SharedIoThreads.acquire(), handler, options);
    }

    /**
     * Returns the master that another connection has just looked up, or an empty string. That
     * halves the sockets of an application which connects for each message.
     */
    String recentMaster() {
        Lookup lookup = latest;
        if (lookup == null
                || !lookup.cluster.equals(cluster)
                || System.nanoTime() - lookup.timeNs > LOOKUP_VALID_NS) {
            return "";
        }
        balancer = lookup.balancer;
        return lookup.master;
    }

    /**
     * Looks up the master's address. Each call queries a different name server, because any one of
     * them may have stale routes.
     */
    String findMaster() {
        String nameServer = nextNameServer();
        try {
            return masterIn(requestRoute(nameServer));
        } catch (WireException e) {
            if (e.responseCode() == ResponseCode.NO_PERMISSION) {
                throw e;
            }
            if (e instanceof CallException) {
                failedNs.put(nameServer, System.nanoTime());
            }
            WireException failure =
                    JmsError.RECONNECT.exception("Name server " + nameServer + ": " + explain(e));
            failure.initCause(e);
            throw failure;
        }
    }

    private String nextNameServer() {
        failedNs.values().removeIf(timeNs -> System.nanoTime() - timeNs > AVOID_NS);
        Collections.rotate(nameServers, 1);
        return nameServers.stream()
                .filter(address -> !failedNs.containsKey(address))
                .findFirst()
                .orElse(nameServers.get(0));
    }

    private byte[] requestRoute(String nameServer) {
        RemotingChannel channel = join(client.connect(resolve(nameServer), LOOKUP_TIMEOUT_MS));
        try {
            RemotingCommand request =
                    RemotingCommand.request(
                                    RequestCode.GET_ROUTEINFO_BY_TOPIC, Serialization.BINARY)
                            .add("topic", JmsProtocol.HOME_TOPIC)
                            .add("acceptStandardJsonOnly", true)
                            .add(RouteRequestHeader.NODE_ADDRESSES, true);
            return join(channel.call(request, LOOKUP_TIMEOUT_MS).thenApply(JmsError::takeBodyOf));
        } finally {
            channel.close();
        }
    }

    /**
     * Parses an address and resolves its host name on the calling thread, so that slow DNS does not
     * stall the shared I/O threads.
     */
    private static InetSocketAddress resolve(String address) {
        InetSocketAddress parsed = Addresses.parse(address);
        InetSocketAddress resolved =
                new InetSocketAddress(parsed.getHostString(), parsed.getPort());
        if (resolved.isUnresolved()) {
            throw JmsError.RECONNECT.exception("Unknown host " + parsed.getHostString());
        }
        return resolved;
    }

    private String masterIn(byte[] route) {
        for (BrokerData group : TopicRouteData.decode(route).brokers()) {
            String master = group.addresses().get(MASTER_ID);
            if (master != null) {
                balancer = group.publishedAddress();
                latest = new Lookup(cluster, master, balancer);
                return master;
            }
        }
        throw JmsError.RECONNECT.exception("the JMS home group has no master");
    }

    private static @Nullable String explain(WireException e) {
        switch (e.responseCode()) {
            case ResponseCode.TOPIC_NOT_EXIST:
                return "no broker serves JMS; check that the home group has a master and that any"
                        + " upgrade is finalized";
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED:
                return "this is not a name server port";
            default:
                return e.getMessage();
        }
    }

    /** Returns whether a name server reports a master other than the given one. */
    boolean isReplaced(String master) {
        try {
            return !findMaster().equals(master);
        } catch (WireException e) {
            return false;
        }
    }

    /** Makes the next connection use the other of the master's address and its load balancer's. */
    void alternate() {
        avoidsBalancer = balancer != null && !avoidsBalancer;
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    RemotingChannel open(String master) throws InterruptedException {
        CompletableFuture<RemotingChannel> opening =
                balancer == null
                        ? client.connect(resolve(master), RESPONSE_TIMEOUT_MS)
                        : client.connect(
                                resolve(avoidsBalancer ? master : balancer),
                                ALTERNATIVE_TIMEOUT_MS);
        try {
            return await(opening, master);
        } catch (WireException e) {
            opening.thenAccept(RemotingChannel::close);
            throw e;
        }
    }

    /** Returns the acknowledgement socket of a main socket, which opens when it is needed. */
    AcknowledgementSocket secondSocket(RemotingChannel main, JmsFields identity) {
        return new AcknowledgementSocket(main.remoteAddress(), tls, credentials, identity);
    }

    JmsFields call(RemotingChannel channel, RemotingCommand request, String master)
            throws InterruptedException {
        CompletableFuture<byte[]> body =
                channel.call(request, RESPONSE_TIMEOUT_MS).thenApply(JmsError::takeBodyOf);
        return JmsFields.decode(await(body, master));
    }

    /**
     * Waits for a result from the master. Throws a {@code RECONNECT} error if the outage has
     * exceeded its time limit or another broker has become master.
     */
    private <T> T await(CompletableFuture<T> result, String master) throws InterruptedException {
        while (true) {
            try {
                return result.get(ROUTE_CHECK_MS, TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                throw unwrap(e);
            } catch (TimeoutException e) {
                if ((isOverdue.getAsBoolean() || isReplaced(master)) && !result.isDone()) {
                    throw JmsError.RECONNECT.exception("Broker " + master + " does not respond");
                }
            }
        }
    }

    private static <T> T join(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw unwrap(e);
        }
    }

    private static WireException unwrap(Exception wrapper) {
        Throwable cause = wrapper.getCause();
        return cause instanceof WireException
                ? (WireException) cause
                : JmsError.RECONNECT.exception(String.valueOf(cause));
    }

    @Override
    public void close() {
        client.close();
        SharedIoThreads.release();
    }
}
