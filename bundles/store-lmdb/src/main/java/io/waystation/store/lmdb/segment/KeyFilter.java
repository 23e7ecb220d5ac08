package io.waystation.store.lmdb.segment;

import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.View;
import io.waystation.store.lmdb.env.WriteTxn;

import java.nio.ByteBuffer;

/**
 * A Bloom filter over the keys of a sealed segment, about one wrong yes in a hundred: says without
 * a search that a segment does not hold a key. Cut into pages, of which one question reads one.
 */
final class KeyFilter {
    private static final int BITS_PER_KEY = 10;
    private static final int PROBES = 6;
    private static final int PAGE_BITS = 1 << 14;
    private static final int PAGE_BYTES = PAGE_BITS / Byte.SIZE;

    private final byte[][] pages;

    /**
     * @param keys how many there will be
     */
    KeyFilter(long keys) {
        int count = Math.toIntExact(keys * BITS_PER_KEY / PAGE_BITS + 1);
        this.pages = new byte[count][PAGE_BYTES];
    }

    void add(int hash) {
        long bits = spread(hash);
        byte[] page = pages[page(bits, pages.length)];
        for (int i = 0; i < PROBES; i++) {
            int bit = bit(bits, i);
            page[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE));
        }
    }

    /**
     * @return how many pages it has
     */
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

    /** Whether a segment may hold a key; a segment without a filter may. */
    static boolean mayHold(View view, int pages, int hash) {
        if (pages == 0) {
            return true;
        }
        long bits = spread(hash);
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

    private static long spread(int hash) {
        long mixed = (hash & 0xFFFF_FFFFL) * 0x9E37_79B9_7F4A_7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8_FEB8_6659_FD93L;
        return mixed ^ (mixed >>> 32);
    }

    private static int page(long bits, int pages) {
        return (int) ((bits >>> 33) % pages);
    }

    /** Two halves of 14 bits make as many probes as wanted. */
    private static int bit(long bits, int probe) {
        int first = (int) bits;
        int second = (int) (bits >>> 14) | 1;
        return (first + probe * second) & (PAGE_BITS - 1);
    }
}
