package io.waystation.wire.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Makes the kernel reset a connection if this process dies; a deliberate close stays graceful.
 * RocketMQ 4.9 clients fail their pending requests on a reset, but after a graceful close they wait
 * for each timeout, which is 30 s for a pull. Must be the first handler of the pipeline.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class ResetOnCrash extends ChannelOutboundHandlerAdapter {
    private static final int LINGER_RESET = 0;
    private static final int LINGER_DEFAULT = -1;

    /** Resets a connection that has this handler. Runs on the connection's I/O thread. */
    static void reset(Channel channel) {
        ChannelHandlerContext context = channel.pipeline().context(ResetOnCrash.class);
        if (context != null) {
            // Closing from this context bypasses this handler, so the socket keeps SO_LINGER 0 and
            // is reset.
            context.close();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setOption(ChannelOption.SO_LINGER, LINGER_RESET);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        try {
            if (context.channel().isOpen()) {
                context.channel().config().setOption(ChannelOption.SO_LINGER, LINGER_DEFAULT);
            }
        } finally {
            context.close(promise);
        }
    }
}
