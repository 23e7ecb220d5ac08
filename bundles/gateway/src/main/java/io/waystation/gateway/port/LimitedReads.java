package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;

import java.util.function.IntSupplier;

/** Sizes a socket's reads as Netty does, up to a limit that follows the node's memory. */
@SuppressWarnings("deprecation") // The type that newHandle must return.
final class LimitedReads extends AdaptiveRecvByteBufAllocator {
    private static final int READS_PER_TURN = 16;

    private final IntSupplier bytesMax;

    LimitedReads(IntSupplier bytesMax) {
        this.bytesMax = bytesMax;
        maxMessagesPerRead(READS_PER_TURN);
    }

    @Override
    public Handle newHandle() {
        return new DelegatingHandle(super.newHandle()) {
            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                return allocator.ioBuffer(Math.min(guess(), bytesMax.getAsInt()));
            }
        };
    }
}
