package io.waystation.broker.remoting.produce;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;

import java.util.concurrent.CompletableFuture;

/**
 * A replica's connection to the current master of its group. Requests are sent in submission order.
 * Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the ignored futures cannot fail
final class MasterConnection implements AutoCloseable {
    private static final int CONNECT_MS_MAX = 1_000;

    private final RemotingClient client;
    private String address = "";

    /**
     * The future of the connection to the master. Each request is chained onto the previous one,
     * which preserves their order while the connection is being opened.
     */
    private CompletableFuture<RemotingChannel> opened =
            CompletableFuture.failedFuture(new IllegalStateException("not opened"));

    /** Creates a connection that is not open yet. It takes ownership of the remoting client. */
    MasterConnection(RemotingClient client) {
        this.client = client;
    }

    /**
     * Sends a request like {@link RemotingChannel#call}, connecting first if necessary. A one-way
     * request completes as soon as it is sent.
     *
     * @param master the master's {@code host:port}
     */
    synchronized CompletableFuture<RemotingCommand> call(
            String master, RemotingCommand request, long timeoutMs) {
        if (!master.equals(address) || isBroken()) {
            address = master;
            opened = client.connect(Addresses.parse(master), CONNECT_MS_MAX);
        }
        CompletableFuture<RemotingCommand> result = new CompletableFuture<>();
        opened =
                opened.whenComplete(
                        (channel, failure) -> {
                            if (failure == null) {
                                send(channel, request, timeoutMs)
                                        .whenComplete(
                                                (response, error) -> {
                                                    if (error == null) {
                                                        result.complete(response);
                                                    } else {
                                                        result.completeExceptionally(error);
                                                    }
                                                });
                            } else {
                                request.release();
                                result.completeExceptionally(failure);
                            }
                        });
        return result;
    }

    private boolean isBroken() {
        return opened.isCompletedExceptionally() || (opened.isDone() && !opened.join().isOpen());
    }

    private static CompletableFuture<RemotingCommand> send(
            RemotingChannel channel, RemotingCommand request, long timeoutMs) {
        if (!request.isOneWay()) {
            return channel.call(request, timeoutMs);
        }
        channel.sendOneWay(request);
        return CompletableFuture.completedFuture(request.response(ResponseCode.SUCCESS));
    }

    @Override
    public void close() {
        client.close();
    }
}
