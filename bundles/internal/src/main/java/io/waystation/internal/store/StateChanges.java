package io.waystation.internal.store;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The changes that one log frame makes to the {@link StateTable}, in order. Not thread-safe;
 * reusable after {@link #clear}.
 */
public final class StateChanges {
    /** Maximum length of a key. */
    public static final int KEY_BYTES_MAX = 400;

    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte @Nullable []> values = new ArrayList<>();
    private final BitSet isNew = new BitSet();

    /** Visits changes in order. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Visits one change.
         *
         * @param value null for a deletion
         * @param isNew whether the key was {@linkplain #putNew declared new}
         */
        void change(byte[] key, byte @Nullable [] value, boolean isNew);
    }

    /**
     * Sets the value of a key. Neither array is copied.
     *
     * @param key 1 to 400 bytes
     */
    public void put(byte[] key, byte[] value) {
        keys.add(key);
        values.add(value);
    }

    /**
     * Inserts a key that must not exist yet. If the key is deleted again soon, the store need not
     * write either change to disk.
     */
    public void putNew(byte[] key, byte[] value) {
        isNew.set(keys.size());
        put(key, value);
    }

    public void delete(byte[] key) {
        keys.add(key);
        values.add(null);
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    public void clear() {
        keys.clear();
        values.clear();
        isNew.clear();
    }

    /** Visits each key with its new value, or null for a deletion. */
    public void forEach(BiConsumer<byte[], byte @Nullable []> change) {
        visit((key, value, isNewKey) -> change.accept(key, value));
    }

    public void visit(Visitor visitor) {
        for (int i = 0; i < keys.size(); i++) {
            visitor.change(keys.get(i), values.get(i), isNew.get(i));
        }
    }
}
