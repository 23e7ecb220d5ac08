package io.waystation.store.lmdb.env;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Describes the invalid pages of an LMDB file by the key ranges that cursors must avoid. All other
 * keys remain readable.
 *
 * @param problem an error message that names the file and the first invalid page
 */
record PageDamage(String problem, List<KeyGap> gaps, boolean isTruncated) {

    /** Returns an instance that marks the entire file as unreadable. */
    static PageDamage total(String problem) {
        return new PageDamage(problem, List.of(new KeyGap(null, null)), false);
    }

    /** A cursor movement relative to a key. */
    enum Move {
        SEARCH,
        NEXT,
        PREVIOUS
    }

    boolean blocks(Move move, ByteBuffer key) {
        byte[] bytes = new byte[key.remaining()];
        key.get(key.position(), bytes);
        return gaps.stream().anyMatch(gap -> gap.blocks(move, bytes));
    }

    /**
     * A range of unreadable keys between two intact leaves. Both bounds are exclusive, and null
     * means unbounded.
     */
    static final class KeyGap {
        private final byte @Nullable [] before;
        private final byte @Nullable [] after;

        KeyGap(byte @Nullable [] before, byte @Nullable [] after) {
            this.before = before;
            this.after = after;
        }

        private boolean blocks(Move move, byte[] key) {
            return switch (move) {
                case SEARCH ->
                        Arrays.compareUnsigned(before, key) < 0
                                && (after == null || Arrays.compareUnsigned(key, after) < 0);
                case NEXT -> Arrays.equals(key, before);
                case PREVIOUS -> Arrays.equals(key, after);
            };
        }
    }
}
