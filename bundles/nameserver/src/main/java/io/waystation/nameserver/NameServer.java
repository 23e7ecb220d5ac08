package io.waystation.nameserver;

import io.waystation.internal.alarm.SharedLimit;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingServer;
import io.waystation.wire.net.RequestRouter;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A running name server, which listens on its port until it is closed. Thread-safe. */
final class NameServer implements AutoCloseable {
    private static final int IO_THREADS = 2;
    private static final int QUEUED_CHANGES_MAX = 64;

    private final RouteTable table;
    private final IoThreads threads;
    private final @Nullable RouteExchange exchange;
    private final RemotingServer server;
    private final ExecutorService configWriter;
    private final BiFunction<Listener, InetSocketAddress, RemotingServer> opener;
    private volatile @Nullable RemotingServer external;

    private NameServer(
            RouteTable table,
            IoThreads threads,
            @Nullable RouteExchange exchange,
            RemotingServer server,
            ExecutorService configWriter,
            BiFunction<Listener, InetSocketAddress, RemotingServer> opener) {
        this.opener = opener;
        this.configWriter = configWriter;
        this.table = table;
        this.threads = threads;
        this.exchange = exchange;
        this.server = server;
    }

    /**
     * Joins the other name servers and then opens the port. Blocks until both are done.
     *
     * @param address the address to bind; port 0 selects a free port
     * @param memberOptions the options for joining the cluster, or null for a standalone name
     *     server
     * @param zones resolves the zone of a client
     * @throws WaystationException ({@code ERROR}) if a port cannot be opened
     */
    static NameServer start(
            InetSocketAddress address, @Nullable MemberOptions memberOptions, ClientZones zones) {
        return start(
                address,
                memberOptions,
                zones,
                new KvConfig(),
                PortSecurity.NONE,
                RouteOverlay.NONE);
    }

    /** Starts a name server with the given key-value configuration. */
    static NameServer start(
            InetSocketAddress address,
            @Nullable MemberOptions memberOptions,
            ClientZones zones,
            KvConfig config,
            PortSecurity security,
            RouteOverlay overlay) {
        ExecutorService configWriter =
                new ThreadPoolExecutor(
                        0,
                        1,
                        1,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(QUEUED_CHANGES_MAX),
                        Thread.ofPlatform().name("nameserver-config").daemon().factory());
        RouteTable table = new RouteTable();
        table.setOverlay(overlay);
        IoThreads threads = new IoThreads("nameserver", IO_THREADS);
        RouteExchange exchange = null;
        try {
            exchange = memberOptions == null ? null : join(memberOptions, table, threads, security);
            BiFunction<Listener, InetSocketAddress, RemotingServer> opener =
                    (listener, bind) ->
                            open(
                                    listener,
                                    bind,
                                    threads,
                                    requests(listener, address, table, zones, config, configWriter),
                                    security);
            RemotingServer server = opener.apply(Listener.INTERNAL, address);
            NameServer started =
                    new NameServer(table, threads, exchange, server, configWriter, opener);
            if (exchange != null) {
                exchange.onPartition(() -> started.servers().forEach(RemotingServer::sendAway));
            }
            return started;
        } catch (RuntimeException e) {
            if (exchange != null) {
                exchange.close();
            }
            threads.close();
            throw e;
        }
    }

    /**
     * Opens the port for external clients, and returns its number. Call it at most once.
     *
     * @throws WaystationException ({@code ERROR}) if it cannot be opened
     */
    int openExternal(InetSocketAddress address) {
        RemotingServer opened = opener.apply(Listener.EXTERNAL, address);
        external = opened;
        return opened.address().getPort();
    }

    /** See {@link RemotingServer#advertiseAs}. */
    void advertiseAs(String host, int port) {
        server.advertiseAs(host, port);
    }

    private Stream<RemotingServer> servers() {
        return Stream.concat(Stream.of(server), Stream.ofNullable(external));
    }

    private static RouteExchange join(
            MemberOptions memberOptions,
            RouteTable table,
            IoThreads threads,
            PortSecurity security) {
        RemotingClient client =
                new RemotingClient(threads, new RequestRouter(), security.clientOptions());
        try {
            RouteExchange exchange =
                    new RouteExchange(
                            table,
                            memberOptions,
                            new BrokerFailureDetector(table, client, System::nanoTime));
            exchange.awaitInitialSync();
            return exchange;
        } catch (RuntimeException e) {
            throw new WaystationException(
                    Category.ERROR,
                    "The name server cannot join the others through hazelcast.port "
                            + memberOptions.port()
                            + " on "
                            + memberOptions.bindHost()
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private static NameServerRequests requests(
            Listener listener,
            InetSocketAddress address,
            RouteTable table,
            ClientZones zones,
            KvConfig config,
            Executor configWriter) {
        String settings =
                "bind.address="
                        + address.getHostString()
                        + "\nnameserver.port="
                        + address.getPort()
                        + "\n";
        return new NameServerRequests(
                new RouteResponses(table, config, listener),
                config,
                configWriter,
                zones,
                table.watchers(),
                settings);
    }

    private static RemotingServer open(
            Listener listener,
            InetSocketAddress address,
            IoThreads threads,
            NameServerRequests requests,
            PortSecurity security) {
        try {
            return RemotingServer.start(
                    address,
                    threads,
                    security.guard(requests.router()),
                    security.options().healthCheck(requests.healthCheck()));
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR,
                    (listener == Listener.INTERNAL ? "nameserver.port " : "external.port ")
                            + address.getPort()
                            + " on "
                            + address.getHostString()
                            + " cannot be opened: "
                            + e.getMessage(),
                    e);
        }
    }

    /**
     * Sets the predicate that identifies the broker groups that are being deleted. Those groups are
     * not offered to producers.
     */
    void withhold(Predicate<GroupName> isDraining) {
        table.withhold(isDraining);
    }

    /** Sets the source of the topology's groups, which are reported even while they are down. */
    void expect(Supplier<Set<GroupName>> groups) {
        table.expect(groups);
    }

    /** See {@link BrokerFailureDetector#tolerateSilence}. */
    void tolerateSilence(IntSupplier timeMs) {
        if (exchange != null) {
            exchange.failureDetector().tolerateSilence(timeMs);
        }
    }

    /** Returns the registry to which brokers publish their routes. */
    RouteRegistry registry() {
        return exchange == null ? table : exchange;
    }

    RouteEncryption encryption() {
        return exchange == null ? RouteEncryption.NONE : exchange.encryption();
    }

    IoThreads threads() {
        return threads;
    }

    /** Returns the alarms about the number of connections and the external routes. */
    Stream<ReplicaAlarm> alarms() {
        int connections = servers().mapToInt(RemotingServer::connectionCount).max().orElse(0);
        return Stream.concat(
                SharedLimit.ofConnections("the name server", server.connectionsMax())
                        .alarm(connections)
                        .stream(),
                external == null ? Stream.empty() : ExternalRoutes.alarm(table).stream());
    }

    /** Returns the bound port. */
    int port() {
        return server.address().getPort();
    }

    /** Closes the port and all connections, in bounded time. */
    @Override
    public void close() {
        if (exchange != null) {
            exchange.close();
        }
        servers().forEach(RemotingServer::close);
        configWriter.close();
        threads.close();
    }
}
