package io.waystation.amqp.message;

import io.waystation.amqp.codec.Descriptor;
import io.waystation.amqp.codec.Value;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/** The checked sections of one message. */
final class Sections {
    private static final int HEAD_BYTES_MAX = 256 << 10;

    private final byte[] bytes;
    private final Map<Descriptor, Value> others = new EnumMap<>(Descriptor.class);
    private @Nullable Value firstBody;
    private int bodyStart;
    private int bodyEnd;

    /** Throws a {@link ProtocolException} if the message is malformed. */
    Sections(byte[] bytes) {
        this.bytes = bytes;
        for (int position = 0; position < bytes.length; ) {
            Value section = Value.at(bytes, position, bytes.length);
            add(section, position);
            position = section.end();
        }
        if (bytes.length - (bodyEnd - bodyStart) > HEAD_BYTES_MAX) {
            throw new ProtocolException(
                    Reason.LIMIT_EXCEEDED, "A message may have 256 KiB besides its body");
        }
    }

    /** Returns the content of a section other than the body, or {@link Value#NULL}. */
    Value get(Descriptor section) {
        return others.getOrDefault(section, Value.NULL);
    }

    boolean hasBody() {
        return firstBody != null;
    }

    /** Returns the body's section, or null if there is none or several. */
    @Nullable Value singleBody() {
        return firstBody != null && firstBody.end() == bodyEnd ? firstBody : null;
    }

    byte[] encodedBody() {
        return Arrays.copyOfRange(bytes, bodyStart, bodyEnd);
    }

    private void add(Value section, int position) {
        Descriptor type = section.descriptor();
        switch (type) {
            case DATA -> addBody(section, Value.Type.BINARY, position);
            case SEQUENCE -> addBody(section, Value.Type.LIST, position);
            case VALUE -> addBody(section, section.described().type(), position);
            case HEADER, PROPERTIES -> addOther(type, section.described(), Value.Type.LIST);
            case DELIVERY_ANNOTATIONS, MESSAGE_ANNOTATIONS, APPLICATION_PROPERTIES, FOOTER ->
                    addOther(type, section.described(), Value.Type.MAP);
            default -> throw malformed("a section of an unknown type");
        }
    }

    private void addOther(Descriptor type, Value content, Value.Type expected) {
        if ((!content.isNull() && content.type() != expected)
                || others.put(type, content) != null) {
            throw malformed("an invalid or repeated " + type + " section");
        }
    }

    private void addBody(Value section, Value.Type expected, int position) {
        if (section.described().type() != expected && !section.described().isNull()) {
            throw malformed("an invalid body section");
        } else if (firstBody == null) {
            firstBody = section;
            bodyStart = position;
        } else if (position != bodyEnd
                || section.descriptor() != firstBody.descriptor()
                || section.descriptor() == Descriptor.VALUE) {
            throw malformed("body sections that do not belong together");
        }
        bodyEnd = section.end();
    }

    private static ProtocolException malformed(String what) {
        return new ProtocolException(Reason.INVALID, "The message has " + what);
    }
}
