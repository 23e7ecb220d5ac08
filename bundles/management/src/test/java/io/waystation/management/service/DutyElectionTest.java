package io.waystation.management.service;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.spi.NodeId;
import io.waystation.transport.TcpTransport;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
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
            while (!first.isConnected(second.self())
                    || !second.isConnected(first.self())
                    || n1.yieldsTo(second.self()) == firstWins
                    || n2.yieldsTo(first.self()) != firstWins) {
                assertFalse(Thread.interrupted(), "the nodes did not agree on the expected winner");
                LockSupport.parkNanos(1_000_000);
            }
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
