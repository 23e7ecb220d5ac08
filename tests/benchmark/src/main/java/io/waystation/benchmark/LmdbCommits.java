package io.waystation.benchmark;

import io.waystation.benchmark.load.SendLoad;

import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * A baseline that writes directly to LMDB with its default, durable flags. Each group commit is one
 * transaction, which stores the batch as one value and adds an index entry for each queue in the
 * batch.
 */
final class LmdbCommits implements GroupCommits {
    private static final long MAP_BYTES = 64L << 30;
    private static final int QUEUES = 8;

    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> batches;
    private final Dbi<ByteBuffer> index;
    private final ByteBuffer key = ByteBuffer.allocateDirect(2 * Long.BYTES);
    private final ByteBuffer location = ByteBuffer.allocateDirect(Long.BYTES + Integer.BYTES);
    private final byte[] body = new byte[SendLoad.BODY_BYTES];
    private final long[] offsets = new long[QUEUES];
    private long position;

    LmdbCommits(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        env = Env.builder().mapSize(MAP_BYTES).maxDbs(2).open(directory);
        batches =
                env.dbiBuilder()
                        .name("batches")
                        .defaultComparator()
                        .flags(DbiFlags.MDB_CREATE)
                        .open();
        index =
                env.dbiBuilder()
                        .name("index")
                        .defaultComparator()
                        .flags(DbiFlags.MDB_CREATE)
                        .open();
        new SplittableRandom(1).nextBytes(body);
    }

    @Override
    public void commit(int messages) {
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            key.clear().putLong(position).flip();
            int length = messages * body.length;
            ByteBuffer batch = batches.reserve(txn, key, length, PutFlags.MDB_APPEND);
            for (int i = 0; i < messages; i++) {
                batch.put(body);
            }
            for (int queue = 0; queue < Math.min(QUEUES, messages); queue++) {
                int count = (messages - queue + QUEUES - 1) / QUEUES;
                key.clear().putLong(queue).putLong(offsets[queue]).flip();
                index.put(txn, key, location.clear().putLong(position).putInt(count).flip());
                offsets[queue] += count;
            }
            position += length;
            txn.commit();
        }
    }

    @Override
    public long waitedNs() {
        return 0;
    }

    @Override
    public void close() {
        env.close();
    }
}
