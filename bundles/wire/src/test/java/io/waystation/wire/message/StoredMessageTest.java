package io.waystation.wire.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;

class StoredMessageTest {

    private static final HostAddress V4 = HostAddress.of(new InetSocketAddress("10.0.0.1", 0x1234));
    private static final HostAddress V6 = HostAddress.of(new InetSocketAddress("fe80::1", 10911));

    static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static MessageWriter sample() {
        return new MessageWriter()
                .topic("T")
                .queueId(2)
                .flag(3)
                .offsets(4, 5)
                .sysFlag(1)
                .born(6, V4)
                .stored(7, V4)
                .reconsumeTimes(8)
                .preparedTransactionOffset(9)
                .body(utf8("hi"))
                .properties(utf8("TAGS\u0001a\u0002"));
    }

    private static ByteBuffer written(MessageWriter writer) {
        ByteBuffer out = ByteBuffer.allocate(writer.size());
        assertEquals(writer.size(), writer.write(out));
        out.flip();
        return out;
    }

    @Test
    void writesTheLayoutByteForByte() {
        String expected =
                "00000065" // total size: 101 bytes
                        + "daa320a7" // magic number of format version 1
                        + crc("hi")
                        + "00000002"
                        + "00000003"
                        + "0000000000000004"
                        + "0000000000000005"
                        + "00000001"
                        + "0000000000000006"
                        + "0a00000100001234"
                        + "0000000000000007"
                        + "0a00000100001234"
                        + "00000008"
                        + "0000000000000009"
                        + "000000026869"
                        + "0154"
                        + "000754414753016102";
        assertEquals(expected, HexFormat.of().formatHex(written(sample()).array()));
    }

    /** Returns the CRC-32 of a text without its sign bit, in hex. */
    private static String crc(String text) {
        java.util.zip.CRC32 crc = new java.util.zip.CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue() & 0x7fffffff);
    }

    @Test
    void readsBackWhatItWrote() {
        ByteBuffer direct = ByteBuffer.allocateDirect(500).position(17);
        sample().write(direct);
        direct.flip();
        StoredMessage message = new StoredMessage().wrap(direct, 17);
        assertEquals("T", message.topic());
        assertEquals(2, message.queueId());
        assertEquals(3, message.flag());
        assertEquals(4, message.queueOffset());
        assertEquals(5, message.physicalOffset());
        assertEquals(1, message.sysFlag());
        assertEquals(6, message.bornTimestamp());
        assertEquals(V4, message.bornHost());
        assertEquals(7, message.storeTimestamp());
        assertEquals(V4, message.storeHost());
        assertEquals(8, message.reconsumeTimes());
        assertEquals(9, message.preparedTransactionOffset());
        assertEquals(utf8("hi"), message.body());
        assertEquals(Map.of("TAGS", "a"), MessageProperties.toMap(message.propertiesBytes()));
        assertEquals("a", message.property("TAGS"));
        assertNull(message.property("TAG"));
        assertEquals("a".hashCode(), message.tagHash());
        assertTrue(message.bodyIsIntact());
        assertEquals("0A000001000012340000000000000005", message.offsetMessageId());
    }

    @Test
    void keepsIpv6HostsAndTheirFlags() {
        MessageWriter writer = sample().born(6, V6).stored(7, V6).topic("x".repeat(200));
        ByteBuffer out = written(writer);
        StoredMessage message = new StoredMessage().wrap(out, 0);
        assertEquals(SysFlag.BORN_HOST_V6 | SysFlag.STORE_HOST_V6 | 1, message.sysFlag());
        assertEquals(V6, message.bornHost());
        assertEquals(V6, message.storeHost());
        assertEquals("x".repeat(200), message.topic());
        assertEquals(56, message.offsetMessageId().length());
        OffsetMessageId id = OffsetMessageId.decode(message.offsetMessageId());
        assertEquals(V6, id.storeHost());
        assertEquals(5, id.physicalOffset());
        StoredMessage.stamp(out, 0, 11, 12, 13);
        assertEquals(13, message.storeTimestamp());
        assertEquals(V6, message.bornHost());
    }

    @Test
    void stampsOffsetsTimeAndQueueOfAnEncodedMessage() {
        ByteBuffer out = written(sample());
        StoredMessage.stamp(out, 0, Long.MAX_VALUE, 12, 13);
        StoredMessage.stampQueue(out, 0, 99);
        StoredMessage message = new StoredMessage().wrap(out, 0);
        assertEquals(Long.MAX_VALUE, message.queueOffset());
        assertEquals(12, message.physicalOffset());
        assertEquals(13, message.storeTimestamp());
        assertEquals(99, message.queueId());
        assertEquals(V4, message.bornHost());
        assertEquals(utf8("hi"), message.body());
    }

    @Test
    void copiesAMessageWithChanges() {
        StoredMessage original = new StoredMessage().wrap(written(sample()), 0);
        ByteBuffer copy = written(new MessageWriter().copy(original).topic("%RETRY%G"));
        StoredMessage message = new StoredMessage().wrap(copy, 0);
        assertEquals("%RETRY%G", message.topic());
        assertEquals(original.body(), message.body());
        assertEquals(original.bodyCrc(), message.bodyCrc());
        assertEquals(original.bornHost(), message.bornHost());
        assertEquals(8, message.reconsumeTimes());
    }

    @Test
    void resetClearsAllFields() {
        ByteBuffer fresh = written(new MessageWriter());
        assertEquals(fresh, written(sample().reset()));
        assertEquals(StoredMessage.BYTES_MIN, fresh.remaining());
    }

    @Test
    void refusesEveryTruncation() {
        ByteBuffer complete = written(sample());
        for (int length = 0; length < complete.limit(); length++) {
            ByteBuffer truncated = complete.duplicate().limit(length);
            assertThrows(
                    MessageFormatException.class, () -> new StoredMessage().wrap(truncated, 0));
        }
    }

    @Test
    void noFlippedByteReadsOutsideTheMessage() {
        long seed = 42;
        Random random = new Random(seed);
        byte[] complete = written(sample()).array();
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = complete.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            readAll(ByteBuffer.wrap(bytes), "seed " + seed + " round " + round);
        }
    }

    private static void readAll(ByteBuffer bytes, String at) {
        StoredMessage message = new StoredMessage();
        try {
            message.wrap(bytes, 0);
        } catch (MessageFormatException e) {
            return;
        }
        try {
            message.body();
            message.topic();
            message.tagHash();
            message.offsetMessageId();
            message.bodyIsIntact();
            MessageProperties.toMap(message.propertiesBytes());
        } catch (RuntimeException e) {
            throw new AssertionError(at, e);
        }
    }

    @Test
    void detectsCorruptBody() {
        ByteBuffer bytes = written(sample());
        StoredMessage message = new StoredMessage().wrap(bytes, 0);
        bytes.put(bytes.limit() - 13, (byte) 'H');
        assertEquals(utf8("Hi"), message.body());
        assertFalse(message.bodyIsIntact());
    }

    @Test
    void refusesTooLongTopicsAndProperties() {
        ByteBuffer out = ByteBuffer.allocate(100_000);
        assertThrows(
                MessageFormatException.class, () -> sample().topic(new byte[40_000]).write(out));
        ByteBuffer properties = ByteBuffer.allocate(32_768);
        assertThrows(
                MessageFormatException.class, () -> sample().properties(properties).write(out));
        assertEquals(0, out.position());
    }
}
