package io.waystation.nameserver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;

/** Tests how long a broker that accepts connections but does not respond stays in the routes. */
class BrokerFailureDetectorTest {
    private static final GroupName GROUP = new GroupName("g");

    private final RouteTable table = new RouteTable();
    private volatile long nowNs;

    @Test
    @Timeout(60)
    void keepsASilentBrokerForTheFailureDetectionTime() throws IOException {
        try (IoThreads threads = new IoThreads("test", 1);
                ServerSocket broker = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            broker.setSoTimeout(20);
            RemotingClient client =
                    new RemotingClient(threads, new RequestRouter(), new RemotingOptions());
            BrokerFailureDetector detector = new BrokerFailureDetector(table, client, () -> nowNs);
            detector.tolerateSilence(() -> 10_000);
            BrokerRoute route =
                    new BrokerRoute(
                            "C",
                            GROUP,
                            new NodeId("a"),
                            "z",
                            0,
                            "127.0.0.1:" + broker.getLocalPort(),
                            Term.of(0, 0, 1));
            table.publish(route);
            detector.onHeartbeat(route);

            nowNs = TimeUnit.SECONDS.toNanos(11);
            dropProbes(detector, broker, 4);
            assertEquals(1, table.replicas(GROUP).size());

            nowNs = TimeUnit.SECONDS.toNanos(12);
            dropProbes(detector, broker, 4);
            assertEquals(0, table.replicas(GROUP).size());
        }
    }

    /** Leaves that many probes unanswered, unless the broker is removed first. */
    private void dropProbes(BrokerFailureDetector detector, ServerSocket broker, int count)
            throws IOException {
        int dropped = 0;
        while (dropped < count && !table.replicas(GROUP).isEmpty() && !Thread.interrupted()) {
            try {
                broker.accept().close();
                dropped++;
            } catch (SocketTimeoutException noProbe) {
                detector.poll(false);
            }
        }
    }
}
