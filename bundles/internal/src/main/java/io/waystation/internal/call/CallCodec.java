package io.waystation.internal.call;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Encodes the records of a {@link BrokerCall}. A component is a boolean, int, long, double, string,
 * {@link Text}, enum or public record, or a {@code List}, {@code Set}, {@code Map} or {@code
 * SortedMap} of these. Only a component that is a boxed number or boolean may be null. Thread-safe.
 *
 * <p>Components travel by name, and the reader skips those that it does not know. One that the
 * writer lacks is an error, so that it is never taken for zero or empty. A boxed one is null
 * instead.
 */
public final class CallCodec {
    private static final Set<Class<?>> BOXED =
            Set.of(Boolean.class, Integer.class, Long.class, Double.class);

    private CallCodec() {}

    public static byte[] encode(Record value) {
        return bytes(value);
    }

    /**
     * Decodes a record.
     *
     * @throws IllegalArgumentException if the bytes are malformed, or a constructor refuses them
     */
    public static <T extends Record> T decode(byte[] bytes, Class<T> type) {
        try {
            return type.cast(read(ByteBuffer.wrap(bytes), type));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(type.getSimpleName() + " is truncated", e);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(e.getTargetException().getMessage(), e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " or a record in it is not public", e);
        }
    }

    /** Returns no bytes for null, and at least one for every other value. */
    private static byte[] bytes(@Nullable Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            if (value != null) {
                write(new DataOutputStream(bytes), value);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, Object value) throws IOException {
        switch (value) {
            case Boolean flag -> out.writeBoolean(flag);
            case Integer number -> out.writeInt(number);
            case Long number -> out.writeLong(number);
            case Double number -> out.writeDouble(number);
            case String text -> writeBlock(out, text.getBytes(UTF_8));
            case Enum<?> constant -> write(out, constant.name());
            case Text text -> {
                write(out, text.toString());
                write(out, text.codes());
            }
            case Collection<?> elements -> {
                out.writeInt(elements.size());
                for (Object element : elements) {
                    write(out, element);
                }
            }
            case Map<?, ?> map -> {
                out.writeInt(map.size());
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    write(out, entry.getKey());
                    write(out, entry.getValue());
                }
            }
            case Record each -> writeRecord(out, each);
            default -> throw new IllegalStateException("A call cannot carry " + value.getClass());
        }
    }

    private static void writeRecord(DataOutputStream out, Record value) throws IOException {
        RecordComponent[] components = value.getClass().getRecordComponents();
        out.writeInt(components.length);
        for (RecordComponent component : components) {
            write(out, component.getName());
            try {
                writeBlock(out, bytes(component.getAccessor().invoke(value)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(value.getClass() + " is not public", e);
            }
        }
    }

    private static void writeBlock(DataOutputStream out, byte[] block) throws IOException {
        out.writeInt(block.length);
        out.write(block);
    }

    private static Object read(ByteBuffer in, Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            return readElements(in, generic.getRawType(), generic.getActualTypeArguments());
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return readRecord(in, plain);
        }
        if (plain.isEnum()) {
            String name = readString(in);
            return Stream.of(plain.getEnumConstants())
                    .filter(constant -> ((Enum<?>) constant).name().equals(name))
                    .findAny()
                    .orElseThrow(() -> new IllegalArgumentException(type + " has no " + name));
        }
        return switch (plain.getSimpleName()) {
            case "boolean", "Boolean" -> in.get() != 0;
            case "int", "Integer" -> in.getInt();
            case "long", "Long" -> in.getLong();
            case "double", "Double" -> in.getDouble();
            case "String" -> readString(in);
            case "Text" -> Text.decode(readString(in), readString(in));
            default -> throw new IllegalStateException("A call cannot carry " + type);
        };
    }

    private static Object readElements(ByteBuffer in, Type container, Type[] elements)
            throws ReflectiveOperationException {
        if (container == List.class || container == Set.class) {
            Collection<Object> all =
                    container == List.class ? new ArrayList<>() : new LinkedHashSet<>();
            for (int left = in.getInt(); left > 0; left--) {
                all.add(read(in, elements[0]));
            }
            return all;
        }
        Map<Object, Object> map =
                container == SortedMap.class ? new TreeMap<>() : new LinkedHashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            map.put(read(in, elements[0]), read(in, elements[1]));
        }
        return map;
    }

    private static Object readRecord(ByteBuffer in, Class<?> type)
            throws ReflectiveOperationException {
        Map<String, ByteBuffer> blocks = new HashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            blocks.put(readString(in), readBlock(in));
        }
        RecordComponent[] components = type.getRecordComponents();
        @Nullable Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            ByteBuffer block = blocks.get(components[i].getName());
            if (block != null && block.hasRemaining()) {
                values[i] = read(block, components[i].getGenericType());
            } else if (!BOXED.contains(components[i].getType())) {
                throw new IllegalArgumentException(
                        type.getSimpleName() + " lacks " + components[i].getName());
            }
        }
        Class<?>[] types =
                Stream.of(components).map(RecordComponent::getType).toArray(Class[]::new);
        return type.getConstructor(types).newInstance(values);
    }

    private static String readString(ByteBuffer in) {
        return UTF_8.decode(readBlock(in)).toString();
    }

    private static ByteBuffer readBlock(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer block = in.slice(in.position(), length);
        in.position(in.position() + length);
        return block;
    }
}
