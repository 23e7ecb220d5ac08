package io.waystation.jms.message;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

import javax.jms.MessageFormatException;

/**
 * The conversion tables for properties and for map and stream values (JMS 2.0, sections 3.5.4 and
 * 3.11.3). A null value behaves like {@code valueOf((String) null)} of the requested type.
 */
final class Conversions {

    private Conversions() {}

    static boolean toBoolean(@Nullable Object value) throws MessageFormatException {
        return value instanceof Boolean
                ? (Boolean) value
                : Boolean.parseBoolean(text(value, "boolean"));
    }

    static byte toByte(@Nullable Object value) throws MessageFormatException {
        return value instanceof Byte ? (Byte) value : Byte.parseByte(text(value, "byte"));
    }

    static short toShort(@Nullable Object value) throws MessageFormatException {
        return fitsShort(value)
                ? number(value).shortValue()
                : Short.parseShort(text(value, "short"));
    }

    static int toInt(@Nullable Object value) throws MessageFormatException {
        return fitsInt(value) ? number(value).intValue() : Integer.parseInt(text(value, "int"));
    }

    static long toLong(@Nullable Object value) throws MessageFormatException {
        return fitsLong(value) ? number(value).longValue() : Long.parseLong(text(value, "long"));
    }

    static float toFloat(@Nullable Object value) throws MessageFormatException {
        return value instanceof Float ? (Float) value : Float.parseFloat(text(value, "float"));
    }

    static double toDouble(@Nullable Object value) throws MessageFormatException {
        return fitsDouble(value)
                ? number(value).doubleValue()
                : Double.parseDouble(text(value, "double"));
    }

    static char toChar(@Nullable Object value) throws MessageFormatException {
        if (value instanceof Character) {
            return (Character) value;
        }
        throw inconvertible(requireNonNull(value, "Cannot read null as char"), "char");
    }

    static @Nullable String toString(@Nullable Object value) throws MessageFormatException {
        if (value instanceof byte[]) {
            throw inconvertible(value, "String");
        }
        return value == null ? null : value.toString();
    }

    /** Converts a map or stream value to a byte array. The array is not copied. */
    static byte @Nullable [] toBytes(@Nullable Object value) throws MessageFormatException {
        if (value == null || value instanceof byte[]) {
            return (byte[]) value;
        }
        throw inconvertible(value, "byte[]");
    }

    /**
     * Returns a defensive copy of a byte array. Any other value is immutable and is returned as it
     * is.
     */
    static @Nullable Object copy(@Nullable Object value) {
        return value instanceof byte[] ? ((byte[]) value).clone() : value;
    }

    static byte[] slice(byte[] value, int offset, int length) {
        ByteBuffer range = ByteBuffer.wrap(value, offset, length);
        byte[] slice = new byte[length];
        range.get(slice);
        return slice;
    }

    static void checkPropertyValue(@Nullable Object value) throws MessageFormatException {
        if (value != null
                && !(value instanceof String
                        || value instanceof Boolean
                        || fitsLong(value)
                        || fitsDouble(value))) {
            throw unsupported(value);
        }
    }

    static void checkBodyValue(@Nullable Object value) throws MessageFormatException {
        if (!(value instanceof Character || value instanceof byte[])) {
            checkPropertyValue(value);
        }
    }

    static String checkName(@Nullable String name) {
        if (name == null || name.isEmpty()) {
            throw new IllegalArgumentException("The name must not be null or empty");
        }
        return name;
    }

    static MessageFormatException unsupported(Object value) {
        return new MessageFormatException(
                "Values of type " + value.getClass().getTypeName() + " are not allowed here");
    }

    private static boolean fitsShort(@Nullable Object value) {
        return value instanceof Short || value instanceof Byte;
    }

    private static boolean fitsInt(@Nullable Object value) {
        return value instanceof Integer || fitsShort(value);
    }

    private static boolean fitsLong(@Nullable Object value) {
        return value instanceof Long || fitsInt(value);
    }

    private static boolean fitsDouble(@Nullable Object value) {
        return value instanceof Double || value instanceof Float;
    }

    private static Number number(@Nullable Object value) {
        return (Number) requireNonNull(value);
    }

    private static @Nullable String text(@Nullable Object value, String target)
            throws MessageFormatException {
        if (value == null || value instanceof String) {
            return (String) value;
        }
        throw inconvertible(value, target);
    }

    private static MessageFormatException inconvertible(Object value, String target) {
        return new MessageFormatException(
                "Cannot read a value of type "
                        + value.getClass().getSimpleName()
                        + " as "
                        + target);
    }
}
