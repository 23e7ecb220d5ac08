package io.waystation.store.lmdb.env;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads an LMDB file with ordinary file I/O. LMDB itself maps the file and trusts its content, so a
 * damaged or missing page can abort the process. Not thread-safe.
 *
 * <p>The file starts with two meta pages, which commits overwrite alternately. The offsets are
 * those of LMDB 0.9 on 64-bit platforms, in native byte order.
 */
final class LmdbFile implements AutoCloseable {
    static final int PAGE_HEADER_LENGTH = 16;
    static final int META_PAGES = 2;

    private static final int MAGIC = 0xBEEF_C0DE;
    private static final int PAGE_BYTES_MIN = 4096;
    private static final int PAGE_BYTES_MAX = 32_768;
    private static final int FREE_TREE_AT = PAGE_HEADER_LENGTH + 24;
    private static final int MAIN_TREE_AT = FREE_TREE_AT + 48;
    private static final int LAST_PAGE_AT = MAIN_TREE_AT + 48;
    private static final int TRANSACTION_AT = LAST_PAGE_AT + 8;
    private static final int META_LENGTH = TRANSACTION_AT + 8;

    /**
     * The open file. Unlike a {@code FileChannel}, it is not closed when the reading thread is
     * interrupted.
     */
    private final RandomAccessFile file;

    /**
     * The descriptor of a B-tree in the file. {@code pages} is the number of its branch and leaf
     * pages.
     */
    record Tree(long root, int depth, long pages) {
        private static Tree at(ByteBuffer meta, int at) {
            return new Tree(
                    meta.getLong(at + 40),
                    Short.toUnsignedInt(meta.getShort(at + 6)),
                    meta.getLong(at + 8) + meta.getLong(at + 16));
        }
    }

    /**
     * The content of the meta page of the latest commit. {@code free} is the B-tree that lists the
     * reusable pages.
     */
    record Meta(int pageBytes, Tree free, Tree main, long lastPage) {}

    private LmdbFile(RandomAccessFile file) {
        this.file = file;
    }

    /**
     * Opens a file.
     *
     * @throws IOException if it does not exist
     * @throws WaystationException ({@code RETRY}) for other failures, which do not prove damage
     */
    static LmdbFile open(Path path) throws IOException {
        try {
            return new LmdbFile(new RandomAccessFile(path.toFile(), "r"));
        } catch (IOException e) {
            if (Files.notExists(path)) {
                throw e;
            }
            throw new WaystationException(Category.RETRY, "Cannot open " + path + ": " + e, e);
        }
    }

    long length() throws IOException {
        return file.length();
    }

    /** Reads a range that lies within the file. */
    ByteBuffer read(long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.seek(offset);
        file.readFully(bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    /** Returns the meta page of the latest commit, or null if the meta pages are damaged. */
    @Nullable Meta meta() throws IOException {
        int pageBytes = length() < META_LENGTH ? 0 : read(0, META_LENGTH).getInt(FREE_TREE_AT);
        if (pageBytes < PAGE_BYTES_MIN
                || pageBytes > PAGE_BYTES_MAX
                || length() < pageBytes + META_LENGTH) {
            return null;
        }
        // A concurrent commit can cause a torn read, so repeat the read until two consecutive
        // results are equal.
        ByteBuffer both = read(0, pageBytes + META_LENGTH);
        for (ByteBuffer before = null; !both.equals(before); ) {
            before = both;
            both = read(0, pageBytes + META_LENGTH);
        }
        ByteBuffer even = both.slice(0, META_LENGTH).order(both.order());
        ByteBuffer odd = both.slice(pageBytes, META_LENGTH).order(both.order());
        if (!isMeta(even, 0, pageBytes) || !isMeta(odd, 1, pageBytes)) {
            return null;
        }
        ByteBuffer newest = odd.getLong(TRANSACTION_AT) > even.getLong(TRANSACTION_AT) ? odd : even;
        return new Meta(
                pageBytes,
                Tree.at(newest, FREE_TREE_AT),
                Tree.at(newest, MAIN_TREE_AT),
                newest.getLong(LAST_PAGE_AT));
    }

    private static boolean isMeta(ByteBuffer page, int number, int pageBytes) {
        long transaction = page.getLong(TRANSACTION_AT);
        return page.getInt(PAGE_HEADER_LENGTH) == MAGIC
                && page.getInt(FREE_TREE_AT) == pageBytes
                && page.getShort(MAIN_TREE_AT + 4) == 0
                && page.getLong(LAST_PAGE_AT) >= META_PAGES - 1
                && (transaction == 0 || (transaction > 0 && transaction % 2 == number));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
