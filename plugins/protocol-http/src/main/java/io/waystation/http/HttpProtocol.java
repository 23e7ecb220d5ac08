package io.waystation.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.ProtocolProvider;

import org.osgi.service.component.annotations.Component;

import java.util.List;

/** Serves applications over HTTP/1.1; see docs/design/clients.md#http. Stateless. */
@Component(service = ProtocolProvider.class)
public final class HttpProtocol implements ProtocolProvider {
    /** The query carries a message's properties, which brokers limit to 32 KiB. */
    private static final int REQUEST_LINE_BYTES_MAX = 64 << 10;

    private static final int HEADER_BYTES_MAX = 16 << 10;

    @Override
    public String name() {
        return "http";
    }

    @Override
    public int defaultPort() {
        return 8090;
    }

    @Override
    public List<String> applicationProtocols() {
        return List.of("http/1.1");
    }

    @Override
    public ConnectionListener accept(ClientConnection connection) {
        Channel channel = connection.transport(Channel.class);
        HttpConnection handler = new HttpConnection(connection, channel);
        HttpDecoderConfig limits =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX);
        channel.pipeline().addLast(new HttpServerCodec(limits), handler);
        return handler;
    }
}
