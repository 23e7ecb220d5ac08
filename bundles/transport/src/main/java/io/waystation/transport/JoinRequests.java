package io.waystation.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;

/** Passes the requests of machines with a join token to their handler. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored")
final class JoinRequests {
    /** The requests are unauthenticated, and each reads from the controller. */
    private static final int CONCURRENT_MAX = 8;

    private final Semaphore permits = new Semaphore(CONCURRENT_MAX);
    private volatile @Nullable UnaryOperator<byte[]> handler;

    void serve(UnaryOperator<byte[]> next) {
        handler = next;
    }

    /**
     * Responds, unless this node is starting or busy, and closes the connection. Does not block.
     */
    void accept(Channel channel, byte[] request) {
        UnaryOperator<byte[]> current = handler;
        if (current == null || !permits.tryAcquire()) {
            channel.close();
            return;
        }
        Thread.ofVirtual()
                .name("transport-join")
                .start(() -> {
                    try {
                        byte[] response = current.apply(request);
                        channel.writeAndFlush(
                                Unpooled.buffer().writeShort(response.length).writeBytes(response));
                    } finally {
                        permits.release();
                        channel.close();
                    }
                });
    }
}
