package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

class ProxyHeaderTest {
    private static final InetSocketAddress PEER = new InetSocketAddress("192.0.2.1", 1);
    private static final String DATA = "PRI * HTTP/2.0";

    @Test
    void readsBothVersionsInAnyFragments() {
        InetSocketAddress v4 = new InetSocketAddress("192.0.2.7", 65_000);
        InetSocketAddress v6 = new InetSocketAddress("2001:db8::7", 65_000);
        assertClient(v4, "PROXY TCP4 192.0.2.7 10.0.0.1 65000 80\r\n");
        assertClient(v6, "PROXY TCP6 2001:db8::7 ::1 65000 80\r\n");
        assertClient(v4, binary("2111 0010 c0000207 0a000001 fde8 0050 04000100"));
        assertClient(
                v6,
                binary(
                        "2121 0024"
                                + "20010db8000000000000000000000007"
                                + "00".repeat(16)
                                + "fde8 0050"));
    }

    @Test
    void keepsThePeerIfNoClientIsNamed() {
        for (String header : List.of("", "PROXY UNKNOWN\r\n", binary("2000 0000"))) {
            assertClient(PEER, header);
        }
    }

    @Test
    void passesNothingOnAfterAMalformedOrUntrustedHeader() {
        assertRefused(false, "PROXY UNKNOWN\r\n");
        assertRefused(false, binary("2000 0000"));
        for (String header :
                List.of(
                        "PROXY TCP4 localhost 10.0.0.1 1 80\r\n",
                        "PROXY TCP4 192.0.2.7 10.0.0.1 65536 80\r\n",
                        "PROXY " + "x".repeat(101),
                        binary("3111 0000"),
                        binary("2111 0004 c0000207"))) {
            assertRefused(true, header);
        }
    }

    private static void assertClient(InetSocketAddress expected, String header) {
        String all = header + DATA;
        for (int split = 1; split < all.length(); split++) {
            EmbeddedChannel channel = channel(true);
            channel.writeInbound(bytes(all.substring(0, split)), bytes(all.substring(split)));
            StringBuilder passed = new StringBuilder();
            channel.inboundMessages()
                    .forEach(part ->
                            passed.append(((ByteBuf) part).toString(StandardCharsets.ISO_8859_1)));
            assertEquals(DATA, passed.toString());
            assertEquals(expected, ProxyHeader.clientOf(channel));
            channel.finishAndReleaseAll();
        }
    }

    private static void assertRefused(boolean isTrusted, String header) {
        EmbeddedChannel channel = channel(isTrusted);
        assertThrows(DecoderException.class, () -> channel.writeInbound(bytes(header + DATA)));
        channel.writeInbound(bytes(DATA));
        assertFalse(channel.finish());
    }

    private static EmbeddedChannel channel(boolean isTrusted) {
        return new EmbeddedChannel(new ProxyHeader(peer -> isTrusted)) {
            @Override
            protected SocketAddress remoteAddress0() {
                return PEER;
            }
        };
    }

    private static String binary(String hex) {
        return new String(
                HexFormat.of().parseHex("0d0a0d0a000d0a515549540a" + hex.replace(" ", "")),
                StandardCharsets.ISO_8859_1);
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
    }
}
