package io.waystation.stomp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** A frame in either direction. Its headers keep their order. */
final class Frame {
    static final String CONTENT_LENGTH = "content-length";
    static final String CONTENT_TYPE = "content-type";

    final String command;
    final Map<String, String> headers = new LinkedHashMap<>();
    byte[] body = new byte[0];

    Frame(String command) {
        this.command = command;
    }

    static ProtocolException invalid(String message) {
        return new ProtocolException(Reason.INVALID, message);
    }

    static ProtocolException unsupported(String feature) {
        return new ProtocolException(Reason.UNSUPPORTED, feature + " is not supported");
    }

    /** Adds a header, unless the value is null. If it is repeated, the first one counts. */
    Frame with(String name, @Nullable Object value) {
        if (value != null) {
            headers.putIfAbsent(name, value.toString());
        }
        return this;
    }

    @Nullable String find(String name) {
        return headers.get(name);
    }

    String get(String name, String absent) {
        return headers.getOrDefault(name, absent);
    }

    String require(String name) {
        String value = headers.get(name);
        if (value == null) {
            throw invalid(command + " needs the header " + name);
        }
        return value;
    }

    long number(String name, long absent, long max) {
        String text = get(name, "").strip();
        if (!headers.containsKey(name)) {
            return absent;
        } else if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) > max) {
            throw invalid("The header " + name + " must be a number from 0 to " + max);
        }
        return Long.parseLong(text);
    }

    boolean flag(String name) {
        return switch (get(name, "false").strip().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid("The header " + name + " must be true or false");
        };
    }

    /** Throws a {@link ProtocolException} if the version cannot express a header. */
    ByteBuf encode(Version version, ByteBufAllocator allocator) {
        StringBuilder head = new StringBuilder(command).append('\n');
        headers.forEach((name, value) ->
                head.append(version.escape(name, true))
                        .append(':')
                        .append(version.escape(value, false))
                        .append('\n'));
        ByteBuf out = allocator.ioBuffer(head.length() + body.length + 3);
        ByteBufUtil.writeUtf8(out, head.append('\n'));
        return out.writeBytes(body).writeByte(0).writeByte('\n');
    }

    /** Returns about how much memory the frame holds. */
    long bytes() {
        long bytes = body.length;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            bytes += 64 + header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }
}
