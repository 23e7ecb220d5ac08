package io.waystation.store.lmdb.segment;

import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.View;
import io.waystation.store.lmdb.env.WriteTxn;

import java.nio.ByteBuffer;

/**
 * A Bloom filter over the keys of a sealed segment, with a false-positive rate of about 1%. It lets
 * a lookup skip segments that do not contain a key. The filter is split into pages, and a query
 * reads only one of them.
 */
final class KeyFilter {
    private static final int BITS_PER_KEY = 10;
    private static final int PROBES = 6;
    private static final int PAGE_BITS = 1 << 14;
    private static final int PAGE_BYTES = PAGE_BITS / Byte.SIZE;

    private final byte[][] pages;

    /**
     * Creates an empty filter.
     *
     * @param keys the number of keys that will be added
     */
    KeyFilter(long keys) {
        int count = Math.toIntExact(keys * BITS_PER_KEY / PAGE_BITS + 1);
        this.pages = new byte[count][PAGE_BYTES];
    }

    void add(int hash) {
        long bits = mix(hash);
        byte[] page = pages[page(bits, pages.length)];
        for (int i = 0; i < PROBES; i++) {
            int bit = bit(bits, i);
            page[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE));
        }
    }

    /** Writes the filter and returns its number of pages. */
    int write(WriteTxn txn) {
        ByteBuffer value = ByteBuffer.allocateDirect(CheckedValue.HEADER_LENGTH + PAGE_BYTES);
        for (int i = 0; i < pages.length; i++) {
            value.clear().position(CheckedValue.HEADER_LENGTH).put(pages[i]).flip();
            ByteBuffer key = SegmentKeys.filter(txn.newKey(), i);
            CheckedValue.seal(key, value);
            txn.put(key, value);
        }
        return pages.length;
    }

    /** Returns whether a segment may contain a key. Always true for a segment without a filter. */
    static boolean mightContain(View view, int pages, int hash) {
        if (pages == 0) {
            return true;
        }
        long bits = mix(hash);
        ByteBuffer key = SegmentKeys.filter(view.newKey(), page(bits, pages));
        if (!view.exact(key) || !CheckedValue.isIntact(key, view.value().slice())) {
            throw view.damaged("the filter of the key index is invalid");
        }
        ByteBuffer value = view.value();
        for (int i = 0; i < PROBES; i++) {
            int bit = bit(bits, i);
            int at = CheckedValue.HEADER_LENGTH + bit / Byte.SIZE;
            if ((value.get(at) & (1 << (bit % Byte.SIZE))) == 0) {
                return false;
            }
        }
        return true;
    }

    private static long mix(int hash) {
        long mixed = (hash & 0xFFFF_FFFFL) * 0x9E37_79B9_7F4A_7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8_FEB8_6659_FD93L;
        return mixed ^ (mixed >>> 32);
    }

    private static int page(long bits, int pages) {
        return (int) ((bits >>> 33) % pages);
    }

    /**
     * Returns the Bloom filter bit for the given probe number. It uses double hashing with two
     * 14-bit parts of the hash.
     */
    private static int bit(long bits, int probe) {
        int first = (int) bits;
        int second = (int) (bits >>> 14) | 1;
        return (first + probe * second) & (PAGE_BITS - 1);
    }
}
