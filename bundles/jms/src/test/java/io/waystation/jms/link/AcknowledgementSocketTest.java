package io.waystation.jms.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tests which connections of a pool pay for a second socket. */
final class AcknowledgementSocketTest {
    private static final long[] IDS = {1};

    @Test
    void ofThousandsOfConnectionsOnlyTheBusyOneOpensASocketAndAThread() throws IOException {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = (InetSocketAddress) broker.getLocalSocketAddress();
            List<AcknowledgementSocket> pool =
                    Stream.generate(() -> socketTo(address)).limit(5_000).toList();
            try {
                // This broker never answers, so a thread that opens a socket would still be there.
                pool.forEach(socket -> acknowledge(socket, 31));
                assertEquals(0, openingThreads());

                do {
                    acknowledge(pool.getFirst(), 100);
                } while (openingThreads() == 0);

                broker.setSoTimeout(60_000);
                broker.accept().close();
                broker.setSoTimeout(1);
                assertThrows(SocketTimeoutException.class, broker::accept);
            } finally {
                pool.forEach(AcknowledgementSocket::end);
            }
        }
    }

    @Test
    void rareCallsNeverAddUpToABurst() {
        Burst burst = new Burst();
        long startNs = System.nanoTime();
        for (int call = 0; call < 1_000; call++) {
            assertFalse(burst.count(startNs + TimeUnit.SECONDS.toNanos(call / 10)));
        }
    }

    private static AcknowledgementSocket socketTo(InetSocketAddress broker) {
        return new AcknowledgementSocket(
                broker, TlsOptions.disabled(), Optional.empty(), new JmsFields());
    }

    private static void acknowledge(AcknowledgementSocket socket, int count) {
        for (int i = 0; i < count; i++) {
            assertFalse(socket.write(IDS));
        }
    }

    private static long openingThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("waystation-jms-acknowledgements"))
                .count();
    }
}
