package io.waystation.gateway.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.waystation.spi.protocol.WebSocketBinding;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Tests the WebSocket handlers between a client's bytes and a plugin. Strings hold bytes. */
@SuppressWarnings("FutureReturnValueIgnored")
class WebSocketLayerTest {
    private static final String REQUEST =
            """
            GET /any/path?a=b HTTP/1.1\r
            Host: mq\r
            Upgrade: WebSocket\r
            Connection: keep-alive, Upgrade\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
            """;
    private static final String END = "<end of stream>";
    private static final int TEXT = 0x81;
    private static final int BINARY = 0x82;
    private static final int CLOSE = 0x88;
    private static final int PING = 0x89;

    private final StringBuilder plugin = new StringBuilder();
    private final List<String> violations = new ArrayList<>();
    private boolean hasOrigin;
    private boolean isSocketFull;
    private final EmbeddedChannel channel =
            new EmbeddedChannel(
                    new ChannelOutboundHandlerAdapter() {
                        @Override
                        public void flush(ChannelHandlerContext context) {
                            if (!isSocketFull) {
                                context.flush();
                            }
                        }
                    },
                    new WebSocketUpgrade(
                            new WebSocketBinding("STOMP", List.of("v12.stomp", "v11.stomp"), true),
                            () -> hasOrigin = true,
                            violations::add),
                    new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelRead(ChannelHandlerContext context, Object bytes) {
                            plugin.append(consume((ByteBuf) bytes));
                        }

                        @Override
                        public void userEventTriggered(
                                ChannelHandlerContext context, Object event) {
                            plugin.append(event instanceof ChannelInputShutdownEvent ? END : "");
                        }
                    });

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"CONNECT\nlogin:a b\n\n\0", "AMQP\3\1\0\0", "\n", " ", "ABCDEFGHIJKLMNOPQ"})
    void thePluginsOwnProtocolPassesUnchanged(String start) {
        start.chars().forEach(each -> send(Character.toString(each)));
        send("GET / HTTP/1.1\r\n\r\n");
        channel.writeAndFlush(bytes("answer"));

        assertEquals(start + "GET / HTTP/1.1\r\n\r\n", plugin.toString());
        assertEquals("answer", received());
    }

    /** The key and its proof are the example of RFC 6455. */
    @ParameterizedTest
    @CsvSource({"'v10.stomp, v11.stomp,v12.stomp', v12.stomp", "'mqtt, v11.stomp', v11.stomp", ","})
    void theHandshakeChoosesThePreferredSubprotocol(String offered, String chosen) {
        String header = offered == null ? "" : "Sec-WebSocket-Protocol: " + offered + "\r\n";
        (REQUEST + header + "\r\n").chars().forEach(each -> send(Character.toString(each)));

        assertEquals(
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                        + "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n"
                        + (chosen == null ? "" : "Sec-WebSocket-Protocol: " + chosen + "\r\n")
                        + "\r\n",
                received());
        pass(WebSocketUpgrade.REQUEST_SECONDS);
        assertTrue(channel.isOpen());
    }

    @ParameterizedTest
    @CsvSource({
        "Origin: https://other.example, true",
        "origin: http://mq, true",
        "Origin: null, true",
        "Origin:, false",
        "Cookie: Origin: a, false"
    })
    void everyOriginIsReported(String header, boolean isReported) {
        send(REQUEST + header + "\r\n\r\n" + frame(TEXT, "first"));

        assertEquals(isReported, hasOrigin);
        assertEquals("first", plugin.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "GET, POST, 426, not HTTP",
        "GET, CONNECT, 426, not HTTP",
        "Upgrade: WebSocket, Accept: */*, 426, ws://",
        "Version: 13, Version: 8, 426, Sec-WebSocket-Version: 13",
        "Sec-WebSocket-Key, Key, 426, not HTTP",
        "Host: mq, Sec-WebSocket-Protocol: mqtt, 400, v12.stomp",
        "HTTP/1.1, STOMP, 400, malformed"
    })
    void anyOtherRequestGetsAnAnswerAndSmugglesNothing(
            String part, String replacement, int status, String hint) {
        String frames = "CONNECT\n\n\0SEND\ndestination:/queue/a\n\nb\0";
        send(REQUEST.replace(part, replacement) + "\r\n" + frames + frame(TEXT, frames));

        expectRefusal(status, hint);
    }

    @Test
    void aRequestHasALimitedSize() {
        send(REQUEST + "Cookie: " + "c".repeat(WebSocketUpgrade.REQUEST_BYTES_MAX));

        expectRefusal(431, "32768 bytes");
    }

    @Test
    void aRequestHasALimitedTime() {
        channel.freezeTime();
        send("GET /");
        pass(WebSocketUpgrade.REQUEST_SECONDS - 1);
        send(" HTTP/1.1\r\n");
        assertTrue(channel.isOpen());
        pass(1);

        expectRefusal(408, "10 s");
    }

    @Test
    void messagesAreOneStreamHoweverTheyAreCut() {
        open();
        Random random = new Random(1);
        StringBuilder payloads = new StringBuilder();
        StringBuilder frames = new StringBuilder();
        for (int length : new int[] {0, 1, 125, 126, 65_535, 65_536, 200_001, 3}) {
            byte[] noise = new byte[length];
            random.nextBytes(noise);
            String payload = new String(noise, ISO_8859_1);
            payloads.append(payload.repeat(3));
            frames.append(frame(BINARY, payload))
                    .append(frame(0x02, payload))
                    .append(frame(PING, "ping"))
                    .append(frame(0x8A, "pong"))
                    .append(frame(0x80, payload));
        }
        for (int readBytesMax : new int[] {7, 1_000, 500_000}) {
            plugin.setLength(0);
            for (int at = 0, end; at < frames.length(); at = end) {
                end = Math.min(frames.length(), at + 1 + random.nextInt(readBytesMax));
                send(frames.substring(at, end));
            }
            assertArrayEquals(payloads.toString().toCharArray(), plugin.toString().toCharArray());
            assertEquals(hex("8a04").concat("ping").repeat(8), received());
        }
    }

    @Test
    void noByteOfAFrameWaitsForItsEnd() {
        open();
        send(hex("82ff7fffffffffffffff00000000") + "start");

        assertEquals("start", plugin.toString());
    }

    @Test
    void aWriteIsOneMessageAndIsTextOnlyIfItIsUtf8() {
        open();
        channel.writeAndFlush(bytes("\n"));
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
        channel.writeAndFlush(bytes(hex("c3a900")));
        channel.writeAndFlush(bytes(hex("eda080")));
        assertEquals(hex("81010a" + "8103c3a900" + "8203eda080"), received());

        assertTrue(channel.writeAndFlush(bytes("x".repeat(65_536))).isSuccess());
        assertEquals(hex("017effff") + "x".repeat(65_535) + hex("8001") + "x", received());
    }

    @Test
    void aClientThatDoesNotReadGetsOnlyTheFirstAndTheLatestPong() {
        open();
        isSocketFull = true;
        send(frame(PING, "a") + frame(PING, "b").repeat(1_000) + frame(PING, "c"));
        isSocketFull = false;
        channel.flush();

        assertEquals(hex("8a01") + "a" + hex("8a01") + "c", received());
    }

    @Test
    void aCloseFrameEndsTheStreamAndTheWritesButLeavesTheSocketOpen() {
        open();
        send(frame(TEXT, "last") + frame(CLOSE, hex("03e9")) + frame(TEXT, "late"));

        assertEquals("last" + END, plugin.toString());
        assertFalse(channel.writeAndFlush(bytes("delivery")).isSuccess());
        expectCloseFrame(1000);
        assertTrue(channel.isOpen());
        assertEquals(List.of(), violations);
    }

    @ParameterizedTest
    @CsvSource({
        "no mask, 810161",
        "an extension, c1810000000061",
        "an unknown opcode, 83810000000061",
        "no first fragment, 80810000000061",
        "a fragmented ping, 09810000000061",
        "a long ping, 89fe01000000000061",
        "a negative length, 82ff80000000000000000000000061"
    })
    void aViolationEndsTheStreamAfterTheEarlierMessages(String name, String frame) {
        open();
        send(frame(TEXT, "last") + hex(frame));
        send(frame(TEXT, "late"));

        assertEquals("last" + END, plugin.toString(), name);
        assertEquals(1, violations.size());
        expectCloseFrame(1002);
    }

    @Test
    void theNodesCloseSendsACloseFrame() {
        open();
        channel.close();

        expectCloseFrame(1000);
        assertFalse(channel.isOpen());
    }

    @Test
    void aClientThatDoesNotReadCannotPreventTheClose() {
        open();
        channel.freezeTime();
        isSocketFull = true;
        // The channel's own method would cancel all timers.
        channel.pipeline().close();
        assertTrue(channel.isOpen());
        pass(1);

        assertFalse(channel.isOpen());
    }

    private void open() {
        send(REQUEST + "\r\n");
        assertTrue(received().startsWith("HTTP/1.1 101 "));
    }

    private void expectRefusal(int status, String hint) {
        String response = received();
        assertTrue(response.startsWith("HTTP/1.1 " + status + " "), response);
        assertTrue(response.contains(hint), response);
        int bodyBytes = response.length() - response.indexOf("\r\n\r\n") - 4;
        assertTrue(response.contains("Content-Length: " + bodyBytes + "\r\n"), response);
        assertFalse(channel.isOpen());
        assertEquals("", plugin.toString());
        assertEquals(1, violations.size());
    }

    private void expectCloseFrame(int status) {
        String frame = received();
        assertEquals(CLOSE, frame.charAt(0));
        assertEquals(frame.length() - 2, frame.charAt(1));
        assertEquals(status, frame.charAt(2) << 8 | frame.charAt(3));
    }

    private void pass(int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    private void send(String text) {
        channel.writeInbound(bytes(text));
    }

    private String received() {
        StringBuilder all = new StringBuilder();
        while (!channel.outboundMessages().isEmpty()) {
            all.append(consume(channel.readOutbound()));
        }
        return all.toString();
    }

    private static String frame(int first, String payload) {
        byte[] mask = {0x11, (byte) 0xa2, 0x33, (byte) 0xc4};
        ByteBuf out = Unpooled.buffer().writeByte(first);
        if (payload.length() < 126) {
            out.writeByte(0x80 | payload.length());
        } else if (payload.length() < 65_536) {
            out.writeByte(0xfe).writeShort(payload.length());
        } else {
            out.writeByte(0xff).writeLong(payload.length());
        }
        out.writeBytes(mask);
        for (int i = 0; i < payload.length(); i++) {
            out.writeByte(payload.charAt(i) ^ mask[i % 4]);
        }
        return consume(out);
    }

    private static String hex(String digits) {
        return new String(HexFormat.of().parseHex(digits), ISO_8859_1);
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, ISO_8859_1);
    }

    private static String consume(ByteBuf bytes) {
        String text = new String(ByteBufUtil.getBytes(bytes), ISO_8859_1);
        bytes.release();
        return text;
    }
}
