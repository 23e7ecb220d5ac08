package io.waystation.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

class FrameCodecTest {

    static RemotingCommand ofJson(String header) {
        return ofFrame(0, header.getBytes(StandardCharsets.UTF_8), new byte[0]);
    }

    static RemotingCommand ofFrame(int type, byte[] header, byte[] body) {
        ByteBuf frame = Unpooled.buffer();
        frame.writeInt(type << 24 | header.length).writeBytes(header).writeBytes(body);
        return FrameCodec.decode(frame, frame.readableBytes());
    }

    static byte[] encoded(RemotingCommand command) {
        ByteBuf out = Unpooled.buffer();
        FrameCodec.encode(command, out);
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        return bytes;
    }

    static RemotingCommand decoded(byte[] frame) {
        ByteBuf in = Unpooled.wrappedBuffer(frame);
        return FrameCodec.decode(in, in.readInt());
    }

    @Test
    void readsTheJsonHeaderOfAClient() {
        RemotingCommand route =
                ofJson(
                        "{\"code\":105,\"extFields\":{\"topic\":\"T\"},\"flag\":0,"
                                + "\"language\":\"GO\",\"opaque\":7,"
                                + "\"serializeTypeCurrentRPC\":\"JSON\",\"version\":513}");
        assertEquals(105, route.code());
        assertEquals(7, route.opaque());
        assertEquals(513, route.version());
        assertEquals("GO", Language.name(route.language()));
        assertEquals("T", route.requiredText("topic"));
        assertFalse(route.isOneWay());
    }

    @Test
    void readsABinaryHeaderByteForByte() {
        // A one-way request with code 34, language JAVA, version 513, opaque 9, the remark "r" and
        // one field, a=bc.
        String header = "0022" + "00" + "0201" + "00000009" + "00000002" + "00000001" + "72";
        String fields = "00000009" + "0001" + "61" + "00000002" + "6263";
        RemotingCommand heartbeat =
                ofFrame(1, HexFormat.of().parseHex(header + fields), new byte[] {5});
        assertEquals(34, heartbeat.code());
        assertEquals(513, heartbeat.version());
        assertEquals(9, heartbeat.opaque());
        assertTrue(heartbeat.isOneWay());
        assertEquals("r", heartbeat.remark());
        assertEquals("bc", heartbeat.requiredText("a"));
        assertArrayEquals(new byte[] {5}, heartbeat.bodyBytes());
        String expected = "00000024" + "0100001f" + header + fields + "05";
        assertEquals(expected, HexFormat.of().formatHex(encoded(heartbeat)));
    }

    @Test
    void writesAJsonResponseByteForByte() {
        RemotingCommand request = RemotingCommand.request(11).withOpaque(3);
        RemotingCommand response = request.response(19, "no \"new\"\n").add("minOffset", -5L);
        String header =
                "{\"code\":19,\"extFields\":{\"minOffset\":\"-5\"},\"flag\":1,"
                        + "\"language\":\"JAVA\",\"opaque\":3,"
                        + "\"remark\":\"no \\\"new\\\"\\u000a\","
                        + "\"serializeTypeCurrentRPC\":\"JSON\",\"version\":479}";
        byte[] frame = encoded(response);
        assertEquals(header, new String(frame, 8, frame.length - 8, StandardCharsets.UTF_8));
        assertEquals(frame.length - 4, ByteBuffer.wrap(frame).getInt());
        assertEquals(frame.length - 8, ByteBuffer.wrap(frame).getInt(4));
    }

    @ParameterizedTest
    @EnumSource
    void keepsEveryKindOfFieldThroughARoundTrip(Serialization serialization) {
        String text = "k\u0001v\u0002\"\\/\b\t\n €𝄞";
        RemotingCommand before =
                RemotingCommand.request(310, serialization)
                        .withOpaque(Integer.MIN_VALUE)
                        .add("text", text)
                        .add("long", Long.MIN_VALUE)
                        .add("max", Long.MAX_VALUE)
                        .add("int", Integer.MIN_VALUE)
                        .add("zero", 0)
                        .add("yes", true)
                        .add("bytes", ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)))
                        .add("empty", "");
        RemotingCommand after = decoded(encoded(before));
        assertEquals(serialization, after.serialization());
        assertEquals(Integer.MIN_VALUE, after.opaque());
        assertEquals(text, after.requiredText("text"));
        assertEquals(Long.MIN_VALUE, after.requiredLong("long"));
        assertEquals(Long.MAX_VALUE, after.requiredLong("max"));
        assertEquals(Integer.MIN_VALUE, after.requiredInt("int"));
        assertEquals(0, after.requiredInt("zero"));
        assertTrue(after.requiredBoolean("yes"));
        assertEquals(text, StandardCharsets.UTF_8.decode(after.optionalBytes("bytes")).toString());
        assertEquals("", after.requiredText("empty"));
        assertNull(after.optionalText("absent"));
        assertEquals(0, after.optionalBytes("absent").remaining());
    }

    @Test
    void readsEscapesOfEveryKind() {
        RemotingCommand command =
                ofJson(
                        "{\"code\":1,\"extFields\":{\"\\u0061\":\"\\\"\\\\\\/\\b\\f\\n"
                                + "\\r"
                                + "\\t\\u20ac\\ud834\\udd1e\\u00e9\\ud834x\"}}");
        assertEquals("\"\\/\b\f\n\r\t€𝄞é?x", command.requiredText("a"));
    }

    @Test
    void skipsUnknownJsonMembers() {
        RemotingCommand command =
                ofJson(
                        " {\"x\": {\"y\":[1,{\"z\":\"}\\\"\"}]}, \"CODE\" : \"34\","
                                + "\"extFields\":{\"n\":null,\"o\":{\"p\":1},\"q\":12,\"r\":true},"
                                + "\"remark\":null,\"list\":[],\"opaque\":1} ");
        assertEquals(34, command.code());
        assertNull(command.remark());
        assertFalse(command.has("n"));
        assertFalse(command.has("o"));
        assertEquals(12, command.requiredInt("q"));
        assertTrue(command.requiredBoolean("r"));
    }

    @Test
    void readsANullFieldTable() {
        assertEquals(34, ofJson("{\"code\":34,\"extFields\":null}").code());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "{}",
                "[]",
                "null",
                "{\"code\":1",
                "{\"code\":1}x",
                "{\"code\":1,}",
                "{\"code\":\"x\"}",
                "{\"code\":99999999999}",
                "{\"code\":1,\"extFields\":{\"a\"}}",
                "{\"code\":1,\"a\":\"",
                "{\"code\":1,\"a\":\"\\",
                "{\"code\":1,\"a\":\"\\u12",
                "{\"code\":1,\"a\":\"\\uzzzz\"}",
                "{\"code\":1,\"a\":\"\\q\"}",
                "{\"code\":}",
                "{\"code\":1,\"a\":[1,{}",
                "{\"code\":1 \"a\":2}",
                "{code:1}",
                "{\"code\":1,\"a\":#}"
            })
    void rejectsMalformedJsonHeader(String header) {
        assertThrows(FrameException.class, () -> ofJson(header));
    }

    @Test
    void refusesDeepNesting() {
        String deep = "{\"code\":1,\"a\":" + "[".repeat(100_000);
        assertThrows(FrameException.class, () -> ofJson(deep));
    }

    @Test
    void refusesTooManyFields() {
        RemotingCommand command = RemotingCommand.request(1, Serialization.BINARY);
        for (int i = 0; i < FieldTable.FIELDS_MAX; i++) {
            command.add("f", i);
        }
        byte[] frame = encoded(command);
        assertEquals(FieldTable.FIELDS_MAX - 1, decoded(frame).requiredInt("f"));
        assertThrows(FrameException.class, () -> command.add("one more", 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // The first header is truncated. The others have an invalid length for the remark,
                // the field list, a field name or a field value.
                "0022",
                "00220002010000000900000000ffffffff",
                "002200020100000009000000000000000100000000",
                "0022000201000000090000000000000000000000050001610000",
                "00220002010000000900000000000000000000000300ff61",
                "00220002010000000900000000000000000000000affff6100000000000000",
                "0022000201000000090000000000000000000000070001617fffffff",
                "002200020100000009000000000000000000000007000161ffffffff",
            })
    void rejectsMalformedBinaryHeader(String hex) {
        byte[] header = HexFormat.of().parseHex(hex);
        assertThrows(FrameException.class, () -> ofFrame(1, header, new byte[0]));
    }

    @Test
    void refusesWrongLengthsAndUnknownSerialisation() {
        assertThrows(FrameException.class, () -> ofFrame(2, new byte[30], new byte[0]));
        ByteBuf in = Unpooled.buffer().writeInt(11).writeZero(10);
        assertThrows(FrameException.class, () -> FrameCodec.decode(in, 14));
        assertThrows(FrameException.class, () -> FrameCodec.decode(Unpooled.buffer(), 3));
        byte[] oversized = new byte[FrameCodec.HEADER_BYTES_MAX + 1];
        assertThrows(FrameException.class, () -> ofFrame(1, oversized, new byte[0]));
    }

    @Test
    void refusesToEncodeOversizedFrame() {
        RemotingCommand command =
                RemotingCommand.request(1).withBody(new byte[RemotingCommand.FRAME_BYTES_MAX]);
        ByteBuf out = Unpooled.buffer();
        assertThrows(IllegalArgumentException.class, () -> FrameCodec.encode(command, out));
        assertEquals(0, out.readableBytes());
    }

    @ParameterizedTest
    @CsvSource({
        "200050", "200051", "200052", "200053", "200054", "200055", "200056", "200070", "200079",
        "200151", "3001", "3010", "5001", "310"
    })
    void restoresCodesThatABinaryHeaderTruncates(int code) {
        RemotingCommand request = RemotingCommand.request(code, Serialization.BINARY);
        assertEquals(code, decoded(encoded(request)).code());
    }

    @Test
    void reportsMissingOrMalformedField() {
        RemotingCommand command =
                RemotingCommand.request(1)
                        .add("n", "12x")
                        .add("big", "2147483648")
                        .add("huge", "9223372036854775808")
                        .add("b", "maybe\n" + "x".repeat(100))
                        .add("e", "");
        assertField("gone", () -> command.requiredText("gone"), "is missing");
        assertField("n", () -> command.requiredInt("n"), "is not an int: '12x'");
        assertField("n", () -> command.optionalLong("n", 1), "is not a long: '12x'");
        assertField("big", () -> command.requiredInt("big"), "is not an int");
        assertField("huge", () -> command.requiredLong("huge"), "is not a long");
        assertField("e", () -> command.optionalInt("e", 1), "is not an int: ''");
        assertField("b", () -> command.requiredBoolean("b"), "is not true or false: 'maybe?x");
    }

    private static void assertField(String field, Runnable read, String expectedMessage) {
        FieldException e = assertThrows(FieldException.class, read::run);
        assertEquals(field, e.field());
        assertEquals(ResponseCode.INVALID_PARAMETER, e.responseCode());
        assertTrue(String.valueOf(e.getMessage()).contains(expectedMessage), e.getMessage());
    }

    @Test
    void lastDuplicateFieldWins() {
        RemotingCommand command = RemotingCommand.request(1).add("a", 1).add("a", 2).add("b", 3);
        assertEquals(2, command.requiredInt("a"));
        command.remove("a");
        assertFalse(command.has("a"));
        assertEquals(3, command.requiredInt("b"));
    }

    @Test
    void fieldsStayReadableAfterTheBodyIsReleased() {
        byte[] frame = encoded(RemotingCommand.request(1).add("a", 1).withBody(new byte[9]));
        ByteBuf in = Unpooled.wrappedBuffer(frame);
        RemotingCommand command = FrameCodec.decode(in, in.readInt());
        assertEquals(2, in.refCnt());
        command.release();
        in.release();
        assertEquals(0, in.refCnt());
        assertEquals(1, command.requiredInt("a"));
    }

    @Test
    void responseToOneWayRequestIsMarkedOneWay() {
        RemotingCommand response = RemotingCommand.request(1).asOneWay().response(0);
        assertTrue(response.isOneWay());
        assertTrue(response.isResponse());
        assertEquals(1, response.wireFlag());
    }
}
