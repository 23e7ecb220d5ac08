package io.waystation.spi.store;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Changes of the state that one frame makes, in order. For one thread; used again after {@link
 * #clear}.
 */
public final class StateChanges {
    /** Maximum length of a key. */
    public static final int KEY_BYTES_MAX = 400;

    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte @Nullable []> values = new ArrayList<>();
    private final BitSet isNew = new BitSet();

    /** Sees one change after the other. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * @param value null when the key goes
         * @param isNew whether the key {@linkplain #putNew is said not to be there}
         */
        void change(byte[] key, byte @Nullable [] value, boolean isNew);
    }

    /**
     * @param key 1 to 400 bytes; the array is kept, as is the value's
     */
    public void put(byte[] key, byte[] value) {
        keys.add(key);
        values.add(value);
    }

    /**
     * The same for a key that is not there now, for certain: when it goes again soon, as those of
     * things under way do, a store need not write either change to the disk.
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

    /** Calls back with each key and its new value, null when it goes. */
    public void forEach(BiConsumer<byte[], byte @Nullable []> change) {
        visit((key, value, isNewKey) -> change.accept(key, value));
    }

    public void visit(Visitor visitor) {
        for (int i = 0; i < keys.size(); i++) {
            visitor.change(keys.get(i), values.get(i), isNew.get(i));
        }
    }
}
