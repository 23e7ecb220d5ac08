package io.waystation.broker.remoting.produce;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;

import java.util.concurrent.CompletableFuture;

/**
 * The connection of a replica to its group's master, wherever that is now. Requests leave in the
 * order in which they come. Any thread; does not block.
 */
@SuppressWarnings("FutureReturnValueIgnored") // what is left over cannot fail
final class MasterConnection implements AutoCloseable {
    private static final int CONNECT_MS_MAX = 1_000;

    private final RemotingClient client;
    private String address = "";

    /** What waits for it hangs on it, one after the other. */
    private CompletableFuture<RemotingChannel> opened =
            CompletableFuture.failedFuture(new IllegalStateException("not opened"));

    /** Takes ownership of the client. */
    MasterConnection(RemotingClient client) {
        this.client = client;
    }

    /**
     * As {@link RemotingChannel#call}; a one-way request is answered when it is sent.
     *
     * @param master {@code host:port}
     */
    synchronized CompletableFuture<RemotingCommand> call(
            String master, RemotingCommand request, long timeoutMs) {
        if (!master.equals(address) || isBroken()) {
            address = master;
            opened = client.connect(Addresses.parse(master), CONNECT_MS_MAX);
        }
        CompletableFuture<RemotingCommand> answer = new CompletableFuture<>();
        opened =
                opened.whenComplete(
                        (channel, failure) -> {
                            if (failure == null) {
                                send(channel, request, timeoutMs)
                                        .whenComplete(
                                                (response, lost) -> {
                                                    if (lost == null) {
                                                        answer.complete(response);
                                                    } else {
                                                        answer.completeExceptionally(lost);
                                                    }
                                                });
                            } else {
                                request.release();
                                answer.completeExceptionally(failure);
                            }
                        });
        return answer;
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
