package io.waystation.wire.message;

import java.nio.ByteBuffer;

/**
 * The broker-assigned id of a message. It consists of the store host and the physical offset in
 * upper-case hex, and has 32 characters for an IPv4 host or 56 for an IPv6 host. Clients send
 * requests about the message to that host.
 */
public final class OffsetMessageId {

    private static final String HEX = "0123456789ABCDEF";

    private final HostAddress storeHost;
    private final long physicalOffset;

    public OffsetMessageId(HostAddress storeHost, long physicalOffset) {
        this.storeHost = storeHost;
        this.physicalOffset = physicalOffset;
    }

    public HostAddress storeHost() {
        return storeHost;
    }

    public long physicalOffset() {
        return physicalOffset;
    }

    /** Formats an id without creating an instance. */
    public static String encode(HostAddress storeHost, long physicalOffset) {
        ByteBuffer bytes = ByteBuffer.allocate(storeHost.length() + Long.BYTES);
        storeHost.write(bytes);
        bytes.putLong(physicalOffset);
        char[] text = new char[2 * bytes.capacity()];
        for (int i = 0; i < bytes.capacity(); i++) {
            int value = bytes.get(i) & 0xff;
            text[2 * i] = HEX.charAt(value >> 4);
            text[2 * i + 1] = HEX.charAt(value & 0xf);
        }
        return new String(text);
    }

    /**
     * Parses an id in upper or lower case.
     *
     * @throws MessageFormatException if the text is not a valid id
     */
    public static OffsetMessageId decode(String text) {
        int v4 = 2 * (HostAddress.V4_BYTES + Long.BYTES);
        int v6 = 2 * (HostAddress.V6_BYTES + Long.BYTES);
        if (text.length() != v4 && text.length() != v6) {
            throw new MessageFormatException("message id has " + text.length() + " characters");
        }
        ByteBuffer bytes = ByteBuffer.allocate(text.length() / 2);
        for (int i = 0; i < text.length(); i += 2) {
            bytes.put((byte) (digit(text, i) << 4 | digit(text, i + 1)));
        }
        HostAddress host = HostAddress.read(bytes, 0, text.length() == v6);
        return new OffsetMessageId(host, bytes.getLong(host.length()));
    }

    private static int digit(String text, int at) {
        int digit = Character.digit(text.charAt(at), 16);
        if (digit < 0) {
            throw new MessageFormatException("message id is not hexadecimal");
        }
        return digit;
    }

    @Override
    public String toString() {
        return encode(storeHost, physicalOffset);
    }
}
