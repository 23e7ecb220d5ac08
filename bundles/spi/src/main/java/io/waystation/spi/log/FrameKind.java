package io.waystation.spi.log;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

/** The payload type of a log frame. The tags are part of the disk format. */
public enum FrameKind {
    /** A batch record, which advances the log position by its length. */
    RECORD(1),
    /**
     * A marker for the start of a term, or a placeholder that the replication strategy writes. It
     * does not advance the log position.
     */
    NO_OP(2),
    /**
     * Data that belongs to the replication strategy, such as the members of a Raft group. It does
     * not advance the log position.
     */
    CONFIGURATION(3);

    private final byte tag;

    FrameKind(int tag) {
        this.tag = (byte) tag;
    }

    public byte tag() {
        return tag;
    }

    /**
     * Returns the kind with the given tag.
     *
     * @throws WaystationException ({@code FATAL}) if the tag is unknown to this version
     */
    public static FrameKind of(byte tag) {
        return switch (tag) {
            case 1 -> RECORD;
            case 2 -> NO_OP;
            case 3 -> CONFIGURATION;
            default ->
                    throw new WaystationException(
                            Category.FATAL,
                            "Unknown frame kind " + tag + ": written by a newer version?");
        };
    }
}
