package io.waystation.wire.net;

import static io.waystation.wire.net.LoopbackPair.CALL_MS;
import static io.waystation.wire.net.LoopbackPair.NO_HANDLERS;
import static io.waystation.wire.net.LoopbackPair.await;
import static io.waystation.wire.net.LoopbackPair.get;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

@Tag("full")
@Tag("cluster")
final class DnsWatchTest {
    @Test
    void closesOnlyConnectionsWhoseNameLeadsElsewhere() throws IOException {
        RemotingOptions follows = new RemotingOptions().followDns(true);
        try (LoopbackPair right =
                        new LoopbackPair(NO_HANDLERS, NO_HANDLERS, new RemotingOptions(), follows);
                RemotingServer other =
                        RemotingServer.start(
                                new InetSocketAddress("127.0.0.2", 0),
                                right.threads,
                                NO_HANDLERS,
                                new RemotingOptions());
                RemotingClient application =
                        new RemotingClient(right.threads, NO_HANDLERS, new RemotingOptions())) {
            RemotingChannel correct = connect(right.client, "localhost", right.server);
            // The JVM rejects this name without asking a DNS server.
            RemotingChannel unknown = connect(right.client, "[unknown", other);
            RemotingChannel unwatched = connect(application, "localhost", other);
            RemotingChannel outdated = connect(right.client, "localhost", other);

            // The connections are checked in the order of their opening.
            await("the outdated connection closes", () -> !outdated.isOpen());

            assertTrue(correct.isOpen());
            assertTrue(unknown.isOpen());
            assertTrue(unwatched.isOpen());
        }
    }

    /** Connects as if DNS had given the server's address for the name. */
    private static RemotingChannel connect(
            RemotingClient client, String name, RemotingServer server) throws IOException {
        InetAddress record =
                InetAddress.getByAddress(name, server.address().getAddress().getAddress());
        return get(
                client.connect(new InetSocketAddress(record, server.address().getPort()), CALL_MS));
    }
}
