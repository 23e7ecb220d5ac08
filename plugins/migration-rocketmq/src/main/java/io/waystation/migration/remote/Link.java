package io.waystation.migration.remote;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.migration.state.Side;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import javax.net.ssl.SSLException;

/**
 * The connections to the servers of one cluster, opened on demand. Failures are {@link
 * ManagementException}s. Thread-safe.
 */
public final class Link implements AutoCloseable {
    private static final int CONNECT_MS = 3_000;
    private static final int CALL_MS = 12_000;
    private static final int NAME_SERVER_CALL_MS = 3_000;

    private final Side side;
    private final Supplier<List<String>> nameServers;
    private final RemotingClient client;
    private final Map<String, CompletableFuture<RemotingChannel>> channels =
            new ConcurrentHashMap<>();

    /** The index of the name server that responded last. */
    private volatile int preferred;

    Link(
            Side side,
            Supplier<List<String>> nameServers,
            IoThreads threads,
            RemotingOptions options) {
        this.side = side;
        this.nameServers = nameServers;
        client = new RemotingClient(threads, new RequestRouter(), options);
    }

    /** Sends a request to the first name server that responds. Does not block. */
    public CompletableFuture<Reply> askNameServer(Supplier<RemotingCommand> request) {
        List<String> all = nameServers.get();
        return askNameServer(request, all, preferred % all.size(), all.size());
    }

    private CompletableFuture<Reply> askNameServer(
            Supplier<RemotingCommand> request, List<String> all, int index, int attempts) {
        CompletableFuture<Reply> reply =
                send(all.get(index), request.get(), NAME_SERVER_CALL_MS)
                        .thenApply(received -> {
                            preferred = index;
                            return received;
                        });
        return attempts == 1
                ? reply
                : reply.exceptionallyCompose(
                        _ -> askNameServer(request, all, (index + 1) % all.size(), attempts - 1));
    }

    /** Sends a request to every name server, and returns each one's reply, if any. Blocks. */
    Map<String, Optional<Reply>> askAllNameServers(Supplier<RemotingCommand> request) {
        Map<String, CompletableFuture<Reply>> pending = new TreeMap<>();
        nameServers
                .get()
                .forEach(address ->
                        pending.put(address, send(address, request.get(), NAME_SERVER_CALL_MS)));
        Map<String, Optional<Reply>> replies = new TreeMap<>();
        pending.forEach((address, reply) ->
                replies.put(
                        address,
                        reply.handle((received, _) -> Optional.ofNullable(received)).join()));
        return replies;
    }

    /** Sends a request to a broker. Does not block. */
    public CompletableFuture<Reply> send(String address, RemotingCommand request) {
        return send(address, request, CALL_MS);
    }

    private CompletableFuture<Reply> send(String address, RemotingCommand request, int timeoutMs) {
        return channel(address)
                .thenCompose(channel -> channel.call(request, timeoutMs))
                .handle((response, failure) -> {
                    if (failure != null) {
                        throw unreachable(address, failure);
                    }
                    return Reply.take(address, response);
                });
    }

    private CompletableFuture<RemotingChannel> channel(String address) {
        return channels.compute(
                address,
                (_, known) ->
                        known != null && isUsable(known)
                                ? known
                                : client.connect(Addresses.parse(address), CONNECT_MS));
    }

    private static boolean isUsable(CompletableFuture<RemotingChannel> channel) {
        return !channel.isDone()
                || (!channel.isCompletedExceptionally() && channel.join().isOpen());
    }

    private ManagementException unreachable(String address, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof SSLException)) {
            cause = cause.getCause();
        }
        return Reason.FAILED
                .because(
                        "MIGRATION_UNREACHABLE",
                        "{0} does not respond at {1} ({2}). Check that it runs, and the address,"
                                + " firewall and TLS settings",
                        side.product(),
                        address,
                        Objects.requireNonNullElse(cause.getMessage(), "connection closed"))
                .causedBy(failure);
    }

    static Reply await(CompletableFuture<Reply> reply) {
        try {
            return reply.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
