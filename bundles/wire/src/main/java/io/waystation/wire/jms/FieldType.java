package io.waystation.wire.jms;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Defines how the value of a JMS protocol field is encoded and decoded. A decoder consumes all
 * bytes of the buffer that it is given.
 */
final class FieldType<T> {
    static final FieldType<Boolean> FLAG =
            new FieldType<>(
                    (value, out) -> out.room(1).put((byte) (value ? 1 : 0)), in -> in.get() != 0);
    static final FieldType<Integer> INT =
            new FieldType<>(
                    (value, out) -> out.room(Integer.BYTES).putInt(value), ByteBuffer::getInt);
    static final FieldType<Long> LONG =
            new FieldType<>(
                    (value, out) -> out.room(Long.BYTES).putLong(value), ByteBuffer::getLong);
    static final FieldType<byte[]> BYTES = new FieldType<>(value -> value, FieldType::bytes);
    static final FieldType<String> TEXT =
            new FieldType<>(value -> value.getBytes(StandardCharsets.UTF_8), FieldType::text);
    static final FieldType<long[]> LONGS =
            new FieldType<>(FieldType::encodeLongs, FieldType::longs);
    static final FieldType<JmsAddress> ADDRESS =
            new FieldType<>(
                    FieldType::encodeAddress,
                    in -> new JmsAddress(JmsAddress.Kind.of(in.get()), text(in)));
    static final FieldType<Map<String, @Nullable Object>> MAP =
            new FieldType<Map<String, @Nullable Object>>(
                    JmsValues::encodeMap, FieldType::properties);
    static final FieldType<List<byte[]>> BYTES_LIST = listOf(BYTES);
    static final FieldType<List<JmsFields>> RECORDS =
            listOf(
                    new FieldType<JmsFields>(
                            (fields, out) -> fields.encodeTo(out),
                            in -> JmsFields.read(in, true, null)));

    final BiConsumer<T, Encoding> encoder;
    private final Function<ByteBuffer, T> decoder;

    private FieldType(Function<T, byte[]> encoder, Function<ByteBuffer, T> decoder) {
        this((value, out) -> out.add(encoder.apply(value)), decoder);
    }

    private FieldType(BiConsumer<T, Encoding> encoder, Function<ByteBuffer, T> decoder) {
        this.encoder = encoder;
        this.decoder = decoder;
    }

    /** Consumes an int32 length, and returns the position after that many further bytes. */
    static int endOfSized(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return in.position() + length;
    }

    /** Decodes the bytes before a position. The buffer is left where the decoder has stopped. */
    T decodeBefore(int end, ByteBuffer in) {
        int limit = in.limit();
        in.limit(end);
        T value = decoder.apply(in);
        in.limit(limit);
        return value;
    }

    static byte[] bytes(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return bytes;
    }

    static String text(ByteBuffer in) {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    private static Map<String, @Nullable Object> properties(ByteBuffer in) {
        if (in.remaining() > JmsProtocol.HEADER_BYTES_MAX) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "Message properties exceed " + JmsProtocol.HEADER_BYTES_MAX + " bytes");
        }
        return JmsValues.decodeMap(bytes(in));
    }

    private static byte[] encodeLongs(long[] values) {
        ByteBuffer out = ByteBuffer.allocate(values.length * Long.BYTES);
        out.asLongBuffer().put(values);
        return out.array();
    }

    private static long[] longs(ByteBuffer in) {
        long[] values = new long[in.remaining() / Long.BYTES];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.getLong();
        }
        return values;
    }

    private static byte[] encodeAddress(JmsAddress address) {
        byte[] name = address.name().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + name.length)
                .put((byte) address.kind().tag)
                .put(name)
                .array();
    }

    private static <E> FieldType<List<E>> listOf(FieldType<E> element) {
        return new FieldType<>(element::encodeList, element::decodeList);
    }

    private void encodeList(List<T> values, Encoding out) {
        for (T value : values) {
            out.addSized(this, value);
        }
    }

    private List<T> decodeList(ByteBuffer in) {
        List<T> values = new ArrayList<>();
        while (in.hasRemaining()) {
            if (values.size() == JmsProtocol.LIST_SIZE_MAX) {
                throw JmsError.LIMIT_EXCEEDED.exception(
                        "A list has more than " + JmsProtocol.LIST_SIZE_MAX + " elements");
            }
            values.add(decodeBefore(endOfSized(in), in));
        }
        return values;
    }
}
