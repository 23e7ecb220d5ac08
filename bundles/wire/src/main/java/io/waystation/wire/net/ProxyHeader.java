package io.waystation.wire.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the optional header of HAProxy's PROXY protocol, version 1 or 2, and then removes itself.
 * It must precede TLS in the pipeline. A malformed or untrusted header is passed on as an
 * exception, and nothing after it is read. Confined to the connection's I/O thread.
 */
public final class ProxyHeader extends ByteToMessageDecoder {
    private static final AttributeKey<InetSocketAddress> CLIENT =
            AttributeKey.valueOf(ProxyHeader.class, "client");
    private static final String TEXT_START = "PROXY ";
    private static final int TEXT_BYTES_MAX = 107;
    private static final Pattern TEXT =
            Pattern.compile("PROXY (?:UNKNOWN.*|TCP[46] (\\S+) \\S+ (\\d{1,5}) \\d{1,5})\r\n");
    private static final String BINARY_START = "\r\n\r\n\0\r\nQUIT\n";
    private static final int BINARY_FIXED_BYTES = 16;
    private static final int LOCAL = 0x20;
    private static final int PROXY = 0x21;
    private static final int TCP4 = 0x11;
    private static final int TCP6 = 0x21;

    private final Predicate<InetAddress> isTrusted;
    private boolean isRefused;

    /** Creates the handler of one connection, which accepts a header from the given proxies. */
    public ProxyHeader(Predicate<InetAddress> isTrusted) {
        this.isTrusted = isTrusted;
    }

    /** Returns the client that a connection's header has named, or else its peer. Thread-safe. */
    public static InetSocketAddress clientOf(Channel channel) {
        InetSocketAddress client = channel.attr(CLIENT).get();
        return client == null ? (InetSocketAddress) channel.remoteAddress() : client;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws UnknownHostException {
        if (isRefused) {
            in.skipBytes(in.readableBytes());
        } else if (read(context.channel(), in)) {
            context.pipeline().remove(this);
        }
    }

    /** Consumes the header, if there is one. Returns false if more bytes are needed. */
    private boolean read(Channel channel, ByteBuf in) throws UnknownHostException {
        String start =
                in.toString(
                        in.readerIndex(),
                        Math.min(in.readableBytes(), TEXT_BYTES_MAX),
                        StandardCharsets.ISO_8859_1);
        boolean isText = start.startsWith(TEXT_START);
        if (!isText && !start.startsWith(BINARY_START)) {
            return !TEXT_START.startsWith(start) && !BINARY_START.startsWith(start);
        }
        if (!isTrusted.test(clientOf(channel).getAddress())) {
            throw refuse("it sent a PROXY header, but is not in the setting TRUSTED_PROXIES");
        }
        return isText ? readText(channel, in, start) : readBinary(channel, in);
    }

    private boolean readText(Channel channel, ByteBuf in, String start)
            throws UnknownHostException {
        if (start.indexOf('\n') < 0 && start.length() < TEXT_BYTES_MAX) {
            return false;
        }
        Matcher line = TEXT.matcher(start);
        require(line.lookingAt());
        in.skipBytes(line.end());
        if (line.group(1) != null) {
            byte[] host = NetUtil.createByteArrayFromIpAddressString(line.group(1));
            int port = Integer.parseInt(line.group(2));
            require(host != null && port <= 0xFFFF);
            channel.attr(CLIENT).set(new InetSocketAddress(InetAddress.getByAddress(host), port));
        }
        return true;
    }

    private boolean readBinary(Channel channel, ByteBuf in) throws UnknownHostException {
        if (in.readableBytes() < BINARY_FIXED_BYTES) {
            return false;
        }
        ByteBuf header = in.slice().skipBytes(BINARY_START.length());
        int command = header.readUnsignedByte();
        int transport = header.readUnsignedByte();
        int length = header.readUnsignedShort();
        require(command == LOCAL || command == PROXY);
        if (header.readableBytes() < length) {
            return false;
        }
        // Any other header names no TCP client, as in a proxy's health check.
        if (command == PROXY && (transport == TCP4 || transport == TCP6)) {
            byte[] host = new byte[transport == TCP4 ? 4 : 16];
            require(length >= 2 * (host.length + Short.BYTES));
            int port = header.readBytes(host).skipBytes(host.length).readUnsignedShort();
            channel.attr(CLIENT).set(new InetSocketAddress(InetAddress.getByAddress(host), port));
        }
        in.skipBytes(BINARY_FIXED_BYTES + length);
        return true;
    }

    private void require(boolean isValid) {
        if (!isValid) {
            throw refuse("its PROXY header is malformed");
        }
    }

    private DecoderException refuse(String reason) {
        isRefused = true;
        return new DecoderException(reason);
    }
}
