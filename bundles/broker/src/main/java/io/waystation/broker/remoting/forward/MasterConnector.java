package io.waystation.broker.remoting.forward;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.RelayKey;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RequestHandler;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Opens connections to the master on behalf of clients. The master sees the client's address, and
 * its own requests, such as transaction checks and replies, are passed on to the client.
 * Thread-safe and non-blocking.
 */
public final class MasterConnector implements AutoCloseable {
    /** The timeout of a relayed request, which equals that of RocketMQ's clients. */
    static final long TIMEOUT_MS = 3_000;

    private static final int CONNECT_MS_MAX = 1_000;

    private final RemotingClient remoting;
    private final RelayKey relayKey;

    private record Client(RemotingChannel channel) {}

    /**
     * Creates a connector.
     *
     * @param clients creates a remoting client with the given handler for requests from servers
     */
    public MasterConnector(Function<RequestHandler, RemotingClient> clients, RelayKey relayKey) {
        remoting = clients.apply(MasterConnector::passToClient);
        this.relayKey = relayKey;
    }

    CompletableFuture<RemotingChannel> connect(String address, RemotingChannel client) {
        // The first request carries the address. Without a group it has no other effect.
        RemotingCommand first =
                relayKey.addClient(
                        RemotingCommand.request(RequestCode.UNREGISTER_CLIENT, Serialization.BINARY)
                                .add("clientID", "relay"),
                        client.remoteAddress());
        return remoting.connect(Addresses.parse(address), CONNECT_MS_MAX)
                .thenApply(master -> {
                    master.attach(Client.class, new Client(client));
                    master.sendOneWay(first);
                    return master;
                });
    }

    private static void passToClient(RemotingChannel master, RemotingCommand request) {
        RemotingChannel client = Objects.requireNonNull(master.attribute(Client.class)).channel;
        if (request.isOneWay()) {
            client.sendOneWay(request.retain());
            return;
        }
        int opaque = request.opaque();
        var _ =
                client.call(request.retain(), TIMEOUT_MS)
                        .exceptionally(_ ->
                                request.response(
                                        ResponseCode.SYSTEM_ERROR, "the client did not respond"))
                        .thenAccept(response -> master.respond(response.withOpaque(opaque)));
    }

    @Override
    public void close() {
        remoting.close();
    }
}
