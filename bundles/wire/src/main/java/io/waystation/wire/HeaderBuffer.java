package io.waystation.wire;

import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;

import java.util.Arrays;

/** A scratch buffer for encoding a header. */
final class HeaderBuffer {

    private static final int RETAINED_BYTES_MAX = 64 * 1024;
    private static final byte[] HEX = {
        '0', '1', '2', '3', '4', '5', '6', '7', '8', '9', 'a', 'b', 'c', 'd', 'e', 'f'
    };
    private static final FastThreadLocal<HeaderBuffer> CURRENT =
            new FastThreadLocal<HeaderBuffer>() {
                @Override
                protected HeaderBuffer initialValue() {
                    return new HeaderBuffer();
                }
            };

    private byte[] bytes = new byte[1024];
    private int length;

    /** Returns an empty buffer, which on an I/O thread is that thread's own. */
    static HeaderBuffer acquire() {
        if (!(Thread.currentThread() instanceof FastThreadLocalThread)) {
            // On an application's thread, a thread local would prevent unloading this library.
            return new HeaderBuffer();
        }
        HeaderBuffer buffer = CURRENT.get();
        buffer.length = 0;
        if (buffer.bytes.length > RETAINED_BYTES_MAX) {
            buffer.bytes = new byte[1024];
        }
        return buffer;
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    void put(byte[] text) {
        put(text, 0, text.length);
    }

    void put(byte[] text, int start, int count) {
        ensure(count);
        System.arraycopy(text, start, bytes, length, count);
        length += count;
    }

    void putByte(int value) {
        ensure(1);
        bytes[length++] = (byte) value;
    }

    void putShort(int value) {
        ensure(2);
        bytes[length++] = (byte) (value >>> 8);
        bytes[length++] = (byte) value;
    }

    void putInt(int value) {
        putShort(value >>> 16);
        putShort(value);
    }

    /** Overwrites four previously written bytes. */
    void setInt(int at, int value) {
        bytes[at] = (byte) (value >>> 24);
        bytes[at + 1] = (byte) (value >>> 16);
        bytes[at + 2] = (byte) (value >>> 8);
        bytes[at + 3] = (byte) value;
    }

    void putDecimal(long value) {
        int digits = Decimal.length(value);
        ensure(digits);
        Decimal.put(value, bytes, length, digits);
        length += digits;
    }

    /** Appends UTF-8 text with JSON string escaping, without the enclosing quotes. */
    void putEscaped(byte[] text, int start, int count) {
        ensure(count);
        int end = start + count;
        for (int i = start; i < end; i++) {
            byte b = text[i];
            if (b == '"' || b == '\\' || (b >= 0 && b < ' ')) {
                ensure(end - i + 6);
                putEscape(b);
            } else {
                bytes[length++] = b;
            }
        }
    }

    private void putEscape(byte b) {
        bytes[length++] = '\\';
        if (b == '"' || b == '\\') {
            bytes[length++] = b;
            return;
        }
        bytes[length++] = 'u';
        bytes[length++] = '0';
        bytes[length++] = '0';
        bytes[length++] = HEX[b >> 4];
        bytes[length++] = HEX[b & 0xf];
    }

    private void ensure(int more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(length + more, 2 * bytes.length));
        }
    }
}
