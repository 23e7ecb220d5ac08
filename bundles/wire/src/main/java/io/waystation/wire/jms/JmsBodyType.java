package io.waystation.wire.jms;

/** The values of {@link JmsField#BODY_TYPE}. The broker never parses a body. */
public final class JmsBodyType {
    /** A message without a body. */
    public static final int NONE = 0;

    /** UTF-8 text. */
    public static final int TEXT = 1;

    /** Raw bytes. */
    public static final int BYTES = 2;

    /** A map, encoded by {@link JmsValues#encodeMap}. */
    public static final int MAP = 3;

    /** A stream, encoded by {@link JmsValues#encodeList}. */
    public static final int STREAM = 4;

    /** A serialized Java object. */
    public static final int OBJECT = 5;

    private JmsBodyType() {}
}
