package io.waystation.store.lmdb.segment;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.WriteTxn;

import java.nio.ByteBuffer;

/**
 * Writes log frames to a segment. Records are packed into chunks, each of which is one LMDB value
 * with a contiguous range of the log. Each chunk has a frame table, which lists its frames and
 * stores the payloads of frames that have no record. An entry is added to the sparse time index
 * about every 64 KiB. Not thread-safe.
 */
final class ChunkWriter implements FrameSource.Visitor {
    /**
     * The maximum size of a chunk of log records. A chunk of this size and LMDB's 16-byte page
     * header exactly fill a whole number of overflow pages.
     */
    static final int CHUNK_BYTES = (64 << 10) - 16;

    /** The length of a frame table entry: term, kind and payload length. */
    static final int FRAME_LENGTH = Long.BYTES + 1 + Integer.BYTES;

    static final int TABLE_HEADER_LENGTH = CheckedValue.HEADER_LENGTH + Integer.BYTES + Long.BYTES;

    private static final int FRAMES_MAX = 1024;
    private static final int MARK_BYTES = 64 << 10;

    private final WriteTxn txn;
    private final ByteBuffer staging;
    private final ByteBuffer table = ByteBuffer.allocate(FRAMES_MAX * FRAME_LENGTH);
    private ByteBuffer payloads = ByteBuffer.allocate(CHUNK_BYTES);

    private long tableIndex;
    private long chunkPosition;
    private long chunkTimeMs;
    private long endPosition;
    private long lastTerm;
    private long firstTimeMs;
    private long lastTimeMs;
    private long lastMark;

    /**
     * Creates a writer that appends to a segment.
     *
     * @param staging a direct buffer of {@link #CHUNK_BYTES}, which the writer borrows
     */
    ChunkWriter(WriteTxn txn, SegmentMeta before, ByteBuffer staging) {
        this.txn = txn;
        this.staging = staging.clear();
        this.endPosition = before.endPosition();
        this.chunkPosition = endPosition;
        this.lastTerm = before.lastTerm();
        this.firstTimeMs = before.firstTimeMs();
        this.lastTimeMs = before.lastTimeMs();
        this.lastMark = before.lastMark();
    }

    @Override
    public void visit(long index, long term, FrameKind kind, ByteBuffer payload) {
        int length = payload.remaining();
        if (kind == FrameKind.RECORD) {
            addRecord(index, term, BatchRecord.of(payload));
        } else {
            if (table.remaining() < FRAME_LENGTH || payloads.remaining() < length) {
                endChunk();
            }
            if (payloads.remaining() < length) {
                payloads = ByteBuffer.allocate(length);
            }
            addFrame(index, term, kind, length);
            payloads.put(payload.duplicate());
        }
        lastTerm = term;
    }

    private void addRecord(long index, long term, BatchRecord record) {
        int length = record.length();
        if (record.position() != endPosition
                || length > staging.remaining()
                || table.remaining() < FRAME_LENGTH) {
            endChunk();
        }
        endPosition = record.endPosition();
        if (staging.position() == 0) {
            chunkPosition = record.position();
            chunkTimeMs = record.storeTimeMs();
        }
        addFrame(index, term, FrameKind.RECORD, length);
        firstTimeMs = Math.min(firstTimeMs, record.storeTimeMs());
        lastTimeMs = record.storeTimeMs();
        if (length > staging.capacity()) {
            putChunk(record.bytes());
            putTable();
        } else {
            staging.put(record.bytes());
        }
    }

    private void addFrame(long index, long term, FrameKind kind, int length) {
        if (table.position() == 0) {
            tableIndex = index;
        }
        table.putLong(term).put(kind.tag()).putInt(length);
    }

    /** Writes the pending chunk and frame table. */
    void endChunk() {
        if (staging.position() > 0) {
            putChunk(staging.flip());
            staging.clear();
        }
        if (table.position() > 0) {
            putTable();
        }
        chunkPosition = endPosition;
    }

    private void putChunk(ByteBuffer records) {
        txn.append(SegmentKeys.chunk(txn.newKey(), chunkPosition), records.remaining())
                .put(records);
        if (lastMark < 0 || chunkPosition - lastMark >= MARK_BYTES) {
            txn.reserve(SegmentKeys.time(txn.newKey(), chunkTimeMs, chunkPosition), 0);
            lastMark = chunkPosition;
        }
    }

    private void putTable() {
        int length = TABLE_HEADER_LENGTH + table.position() + payloads.position();
        ByteBuffer key = SegmentKeys.frames(txn.newKey(), tableIndex);
        ByteBuffer value = txn.reserve(key, length);
        value.position(CheckedValue.HEADER_LENGTH);
        value.putInt(table.position() / FRAME_LENGTH).putLong(chunkPosition);
        value.put(table.flip()).put(payloads.flip());
        CheckedValue.seal(key, value.flip());
        table.clear();
        payloads.clear();
    }

    long lastTerm() {
        return lastTerm;
    }

    long endPosition() {
        return endPosition;
    }

    long firstTimeMs() {
        return firstTimeMs;
    }

    long lastTimeMs() {
        return lastTimeMs;
    }

    long lastMark() {
        return lastMark;
    }
}
