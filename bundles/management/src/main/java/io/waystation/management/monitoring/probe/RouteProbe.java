package io.waystation.management.monitoring.probe;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.net.RemotingClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Polls the routes through a name server's client port, on a virtual thread. Like a client, it uses
 * one name server until that fails. Thread-safe.
 */
final class RouteProbe implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RouteProbe.class);

    /** Allows for two name servers that time out. */
    private static final long AGE_NS_MAX = TimeUnit.SECONDS.toNanos(15);

    /**
     * The routes of all groups.
     *
     * @param atNs when they were requested, on the monotonic clock
     */
    record Routes(Map<String, BrokerData> groups, long atNs) {}

    private final RemotingClient client;
    private final Supplier<List<String>> nameServers;
    private final Thread thread = Thread.ofVirtual().unstarted(this::run);
    private volatile @Nullable Routes latest;

    RouteProbe(RemotingClient client, Supplier<List<String>> nameServers) {
        this.client = client;
        this.nameServers = nameServers;
        thread.start();
    }

    /** Returns the routes; empty while no name server responds. */
    Optional<Routes> latest() {
        return Optional.ofNullable(latest)
                .filter(routes -> System.nanoTime() - routes.atNs < AGE_NS_MAX);
    }

    private void run() {
        try {
            while (true) {
                for (String address : nameServers.get()) {
                    follow(address);
                }
                Thread.sleep(PortProbe.INTERVAL);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow(String address) throws InterruptedException {
        try (PortConnection connection = new PortConnection(client, address)) {
            while (!thread.isInterrupted()) {
                long nowNs = System.nanoTime();
                latest =
                        connection.call(
                                request(),
                                response ->
                                        new Routes(
                                                ClusterInfo.decode(response.bodyBytes()).brokers(),
                                                nowNs));
                Thread.sleep(PortProbe.INTERVAL);
            }
        } catch (CompletionException e) {
            LOG.debug("Name server {} does not respond: {}", address, e.getMessage());
        }
    }

    /** Asks for node addresses, because a dead load balancer must not count against a master. */
    private static RemotingCommand request() {
        return RemotingCommand.request(RequestCode.GET_BROKER_CLUSTER_INFO)
                .add(RouteRequestHeader.NODE_ADDRESSES, true);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
