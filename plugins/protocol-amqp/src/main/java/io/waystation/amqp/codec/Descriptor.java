package io.waystation.amqp.codec;

import org.jspecify.annotations.Nullable;

/** The composite types that the plugin reads or writes itself. */
public enum Descriptor {
    OPEN(0x10, "open:list"),
    BEGIN(0x11, "begin:list"),
    ATTACH(0x12, "attach:list"),
    FLOW(0x13, "flow:list"),
    TRANSFER(0x14, "transfer:list"),
    DETACH(0x16, "detach:list"),
    END(0x17, "end:list"),
    CLOSE(0x18, "close:list"),
    ERROR(0x1d, "error:list"),
    DECLARE(0x31, "declare:list"),
    DISCHARGE(0x32, "discharge:list"),
    HEADER(0x70, "header:list"),
    DELIVERY_ANNOTATIONS(0x71, "delivery-annotations:map"),
    MESSAGE_ANNOTATIONS(0x72, "message-annotations:map"),
    PROPERTIES(0x73, "properties:list"),
    APPLICATION_PROPERTIES(0x74, "application-properties:map"),
    DATA(0x75, "data:binary"),
    SEQUENCE(0x76, "amqp-sequence:list"),
    VALUE(0x77, "amqp-value:*"),
    FOOTER(0x78, "footer:map"),
    /** Any other type. */
    OTHER(-1, "");

    private static final Descriptor[] ALL = values();

    final int code;
    private final String symbol;

    Descriptor(int code, String name) {
        this.code = code;
        this.symbol = "amqp:" + name;
    }

    /** Returns the type that a code or a symbol names. */
    static Descriptor of(@Nullable Object name) {
        for (Descriptor each : ALL) {
            if (name instanceof Long code ? code == each.code : each.symbol.equals(name)) {
                return each;
            }
        }
        return OTHER;
    }
}
