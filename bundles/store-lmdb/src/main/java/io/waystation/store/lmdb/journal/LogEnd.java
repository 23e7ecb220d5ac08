package io.waystation.store.lmdb.journal;

import io.waystation.spi.log.FrameKind;

/**
 * Tracks the end of a journal's log, where the next frame is appended. Mutable and not thread-safe.
 */
final class LogEnd {
    long index;
    long term;
    long chain;
    long incarnation;

    /** The log position after the last record. */
    long position;

    /** The offset after the last frame in the last file, which is a multiple of 8. */
    long offset;

    static LogEnd before(FileHeader file) {
        LogEnd tail = new LogEnd();
        tail.index = file.firstIndex() - 1;
        tail.term = file.termBefore();
        tail.chain = file.chainBefore();
        tail.position = file.firstPosition();
        tail.offset = FileHeader.LENGTH;
        return tail;
    }

    void set(LogEnd other) {
        index = other.index;
        term = other.term;
        chain = other.chain;
        incarnation = other.incarnation;
        position = other.position;
        offset = other.offset;
    }

    /** Advances past the frame at the given file offset. */
    void advance(FrameHeader frame, long at) {
        index = frame.index();
        term = frame.term();
        chain = frame.chain();
        incarnation = frame.incarnation();
        offset = FrameHeader.padded(at + FrameHeader.LENGTH + frame.length());
        if (frame.kind() == FrameKind.RECORD.tag()) {
            position += frame.length();
        }
    }
}
