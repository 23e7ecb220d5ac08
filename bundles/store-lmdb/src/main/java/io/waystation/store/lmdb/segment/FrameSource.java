package io.waystation.store.lmdb.segment;

import io.waystation.spi.log.FrameKind;

import java.nio.ByteBuffer;

/** Supplies the frames that a flush writes to LMDB. */
public interface FrameSource {

    /** Visits each frame of {@code [fromIndex, toIndex]} in order. */
    void forEach(long fromIndex, long toIndex, Visitor visitor);

    /** A callback that receives frames. */
    @FunctionalInterface
    interface Visitor {
        /**
         * Receives one frame.
         *
         * @param payload the frame's payload, valid only during this call
         */
        void visit(long index, long term, FrameKind kind, ByteBuffer payload);
    }
}
