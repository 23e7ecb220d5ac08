package echo;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.ProtocolProvider;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

import java.util.List;

/** A protocol plugin that returns every byte to its sender. */
public final class EchoActivator implements BundleActivator, ProtocolProvider {
    @Override
    public void start(BundleContext context) {
        context.registerService(ProtocolProvider.class, this, null);
    }

    @Override
    public void stop(BundleContext context) {}

    @Override
    public String name() {
        return "echo";
    }

    @Override
    public int defaultPort() {
        return 0;
    }

    @Override
    public List<String> applicationProtocols() {
        return List.of();
    }

    @Override
    public ConnectionListener accept(ClientConnection connection) {
        Channel channel = connection.transport(Channel.class);
        channel.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object bytes) {
                                context.writeAndFlush(bytes);
                            }
                        });
        return channel::close;
    }
}
