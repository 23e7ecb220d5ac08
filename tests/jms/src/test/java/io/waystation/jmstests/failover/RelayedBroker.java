package io.waystation.jmstests.failover;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.TestCluster;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

import javax.jms.ConnectionFactory;

/**
 * A TCP relay in front of a broker, with a stub name server that routes clients through the relay.
 */
public final class RelayedBroker implements AutoCloseable {
    public final TcpRelay relay;
    private final IoThreads threads = new IoThreads("relayed-name-server", 1);
    private final RemotingServer nameServer;
    private volatile byte[] route;

    public RelayedBroker() throws IOException {
        this(TestCluster.shared().writableMaster().broker());
    }

    RelayedBroker(String address) throws IOException {
        relay = new TcpRelay(Addresses.parse(address).getPort());
        routeTo("127.0.0.1:" + relay.port());
        nameServer =
                RemotingServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        threads,
                        (channel, request) ->
                                channel.respond(
                                        request.response(ResponseCode.SUCCESS).withBody(route)),
                        new RemotingOptions());
    }

    void routeTo(String address) {
        routeTo(Map.of(0L, address));
    }

    /** Begins an outage: the broker is unreachable, and the name server lists no master. */
    void interrupt() {
        routeTo(Map.of());
        relay.hold(TcpRelay.Direction.FORWARD);
        relay.reset();
    }

    void resume() {
        dropSockets();
        routeTo("127.0.0.1:" + relay.port());
    }

    private void routeTo(Map<Long, String> brokers) {
        BrokerData group = new BrokerData("test", "g1", brokers, null);
        route = new TopicRouteData(List.of(group), List.of(), null).encode();
    }

    public ConnectionFactory factory(String options) {
        return new WaystationConnectionFactory(
                "waystation://127.0.0.1:" + nameServer.address().getPort() + "?" + options);
    }

    /**
     * Resets the current connections, discarding any held data, and forwards new connections
     * normally.
     */
    public void dropSockets() {
        relay.reset();
        relay.release();
    }

    @Override
    public void close() throws IOException {
        relay.close();
        nameServer.close();
        threads.close();
    }
}
