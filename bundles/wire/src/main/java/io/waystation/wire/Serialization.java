package io.waystation.wire;

/** The encoding of a frame's header. A response uses the same encoding as its request. */
public enum Serialization {
    /** Type 0: a JSON object, the default of Java clients. */
    JSON(0),
    /** Type 1: length-prefixed fields ({@code rocketmq.serialize.type=ROCKETMQ}). */
    BINARY(1);

    private final int wireType;

    Serialization(int wireType) {
        this.wireType = wireType;
    }

    /** Returns the type number, which is sent in the byte before the header length. */
    public int wireType() {
        return wireType;
    }
}
