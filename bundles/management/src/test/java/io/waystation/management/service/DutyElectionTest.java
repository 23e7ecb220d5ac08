package io.waystation.management.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.transport.TcpTransport;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

@Timeout(60)
final class DutyElectionTest {
    @ParameterizedTest
    @CsvSource({"true,true,true", "false,false,true", "true,false,true", "false,true,false"})
    void prefersConsoleNodeThenLowestName(
            boolean firstHasConsole, boolean secondHasConsole, boolean firstWins) {
        try (TcpTransport second = transport("n2", 1);
                TcpTransport first = transport("n1", second.port());
                DutyElection n1 = new DutyElection(first, firstHasConsole);
                DutyElection n2 = new DutyElection(second, secondHasConsole)) {
            while (n1.peers().isEmpty()
                    || n2.peers().isEmpty()
                    || n1.isOnDuty() != firstWins
                    || n2.isOnDuty() == firstWins) {
                assertFalse(Thread.interrupted(), "the nodes did not agree on the expected winner");
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    /** Otherwise, a node of each release would be on duty during a rolling upgrade. */
    @Test
    void meetsTheLastReleaseOnItsAuditChannel() throws InterruptedException {
        CountDownLatch seen = new CountDownLatch(1);
        ChannelListener lastRelease =
                new ChannelListener() {
                    @Override
                    public void connected(NodeId peer) {
                        seen.countDown();
                    }

                    @Override
                    public void received(NodeId from, ByteBuffer message) {}

                    @Override
                    public void disconnected(NodeId peer) {}
                };
        try (TcpTransport second = transport("n2", 1);
                TcpTransport first = transport("n1", second.port());
                DutyElection _ = new DutyElection(first, true);
                NodeChannel _ = second.open("audit", lastRelease)) {
            assertTrue(seen.await(30, TimeUnit.SECONDS));
        }
    }

    private static TcpTransport transport(String name, int secondPort) {
        return TcpTransport.start(
                new NodeId(name),
                new String[] {"n1@127.0.0.1:1", "n2@127.0.0.1:" + secondPort},
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                "known to both");
    }
}
