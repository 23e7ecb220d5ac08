package io.waystation.jmstests.failover;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.jmstests.cluster.TestCluster;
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

/** The shared node behind a relay, and a name server whose route leads through that relay. */
final class RelayedBroker implements AutoCloseable {
    final TcpRelay relay =
            new TcpRelay(Addresses.parse(TestCluster.shared().master().broker()).getPort());
    private final IoThreads threads = new IoThreads("relayed-name-server", 1);
    private final RemotingServer nameServer;

    RelayedBroker() throws IOException {
        BrokerData group =
                new BrokerData("test", "g1", Map.of(0L, "127.0.0.1:" + relay.port()), null);
        byte[] route = new TopicRouteData(List.of(group), List.of(), null).encode();
        nameServer =
                RemotingServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        threads,
                        (channel, request) ->
                                channel.respond(
                                        request.response(ResponseCode.SUCCESS).withBody(route)),
                        new RemotingOptions());
    }

    ConnectionFactory factory(String options) {
        return new WaystationConnectionFactory(
                "waystation://127.0.0.1:" + nameServer.address().getPort() + "?" + options);
    }

    /** Drops the sockets with whatever is held, and lets new ones through. */
    void dropSockets() {
        relay.reset();
        relay.pass();
    }

    @Override
    public void close() throws IOException {
        relay.close();
        nameServer.close();
        threads.close();
    }
}
