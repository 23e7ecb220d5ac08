package io.waystation.management.recovery.backup.repository;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Splits what is written to it into blobs, so that nothing is staged on disk. Not thread-safe. */
public final class BlobStream extends OutputStream {
    static final int BLOB_BYTES_MAX = 8 << 20;

    private final Function<byte[], Blob> store;
    private final ByteArrayOutputStream part = new ByteArrayOutputStream();
    private final List<Blob> blobs = new ArrayList<>();

    BlobStream(Function<byte[], Blob> store) {
        this.store = store;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, BLOB_BYTES_MAX - part.size());
            part.write(bytes, offset + done, count);
            done += count;
            if (part.size() == BLOB_BYTES_MAX) {
                storePart();
            }
        }
    }

    /** Stores the last bytes, and returns all blobs in order. */
    public List<Blob> finish() {
        if (part.size() > 0) {
            storePart();
        }
        return List.copyOf(blobs);
    }

    private void storePart() {
        blobs.add(store.apply(part.toByteArray()));
        part.reset();
    }
}
