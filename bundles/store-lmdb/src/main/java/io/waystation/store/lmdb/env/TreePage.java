package io.waystation.store.lmdb.env;

import static io.waystation.store.lmdb.env.LmdbFile.PAGE_HEADER_LENGTH;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A copy of an LMDB branch or leaf page. Call {@link #isWellFormed} before any other method. A page
 * has this layout:
 *
 * <pre>
 *  0  int64    page number
 *  8  int16    ignored
 *  10 int16    flags
 *  12 int16    offset at which the array of node offsets ends
 *  14 int16    offset at which the nodes start
 *  16 int16[]  offset of each node
 *  </pre>
 *
 * <p>A node consists of the data length (int32), the flags (int16), the key length (int16), the key
 * and the data. In a branch page, a node has no data, and its first six bytes hold the child's page
 * number. In a leaf page, the data is either the value or the number of the value's first overflow
 * page.
 */
final class TreePage {
    private static final int FLAGS_AT = 10;
    private static final int LOWER_AT = 12;
    private static final int UPPER_AT = 14;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int OVERFLOW = 4;
    private static final int NODE_HEADER_LENGTH = 8;
    private static final int NODE_OVERFLOWS = 1;
    private static final int KEY_BYTES_MAX = 511;

    private final ByteBuffer page;
    private final boolean isLeaf;

    TreePage(ByteBuffer page, boolean isLeaf) {
        this.page = page;
        this.isLeaf = isLeaf;
    }

    /**
     * Returns whether a page header is the start of a sequence of overflow pages, in which LMDB
     * stores a large value. The header must have the given page number and a page count within the
     * given limits.
     */
    static boolean isOverflow(ByteBuffer header, long number, long pagesMin, long pagesMax) {
        long pages = Integer.toUnsignedLong(header.getInt(LOWER_AT));
        return header.getLong(0) == number
                && header.getShort(FLAGS_AT) == OVERFLOW
                && pages >= pagesMin
                && pages <= pagesMax;
    }

    /**
     * Returns whether the page header is valid and the nodes fill the end of the page without gaps,
     * as they do in every page that LMDB writes.
     */
    boolean isWellFormed(long number) {
        int lower = unsigned(LOWER_AT);
        int upper = unsigned(UPPER_AT);
        if (page.getLong(0) != number
                || unsigned(FLAGS_AT) != (isLeaf ? LEAF : BRANCH)
                || lower <= PAGE_HEADER_LENGTH
                || lower % 2 != 0
                || lower > upper
                || upper > page.limit()) {
            return false;
        }
        int[] nodes = new int[count()];
        Arrays.setAll(nodes, this::node);
        Arrays.sort(nodes);
        long next = upper;
        for (int node : nodes) {
            if (node != next
                    || node + NODE_HEADER_LENGTH > page.limit()
                    || unsigned(node + 6) > KEY_BYTES_MAX
                    || (isLeaf && unsigned(node + 4) > NODE_OVERFLOWS)) {
                return false;
            }
            long data = !isLeaf ? 0 : unsigned(node + 4) == 0 ? low(node) : Long.BYTES;
            next += (NODE_HEADER_LENGTH + unsigned(node + 6) + data + 1) & ~1L;
        }
        return next == page.limit();
    }

    /**
     * Returns whether the keys are in ascending order and lie within {@code [low, high)}. A null
     * bound means unbounded.
     */
    boolean isOrdered(byte @Nullable [] low, byte @Nullable [] high) {
        byte[] previous = low;
        // LMDB ignores the first key of a branch page.
        for (int i = isLeaf ? 0 : 1; i < count(); i++) {
            byte[] key = key(i);
            if (Arrays.compareUnsigned(previous, key) >= (i == 0 ? 1 : 0)) {
                return false;
            }
            previous = key;
        }
        return high == null || Arrays.compareUnsigned(previous, high) < 0;
    }

    int count() {
        return (unsigned(LOWER_AT) - PAGE_HEADER_LENGTH) / Short.BYTES;
    }

    byte[] key(int index) {
        byte[] key = new byte[unsigned(node(index) + 6)];
        page.get(node(index) + NODE_HEADER_LENGTH, key);
        return key;
    }

    long child(int index) {
        return low(node(index)) | (long) unsigned(node(index) + 4) << Integer.SIZE;
    }

    long dataLength(int index) {
        return low(node(index));
    }

    boolean overflows(int index) {
        return unsigned(node(index) + 4) == NODE_OVERFLOWS;
    }

    /**
     * Returns the data of a leaf node: either its value or the number of the value's first overflow
     * page.
     */
    ByteBuffer data(int index) {
        int node = node(index);
        int length = overflows(index) ? Long.BYTES : (int) low(node);
        return page.slice(node + NODE_HEADER_LENGTH + unsigned(node + 6), length)
                .order(page.order());
    }

    private int node(int index) {
        return unsigned(PAGE_HEADER_LENGTH + index * Short.BYTES);
    }

    private long low(int node) {
        return Integer.toUnsignedLong(page.getInt(node));
    }

    private int unsigned(int at) {
        return Short.toUnsignedInt(page.getShort(at));
    }
}
