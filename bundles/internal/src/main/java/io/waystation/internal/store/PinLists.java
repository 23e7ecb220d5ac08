package io.waystation.internal.store;

/**
 * State rows that each {@linkplain GroupStore#startReclaiming pin} several entries. Such a row's
 * key consists of the prefix and a big-endian int64 position. Each position in its value is at most
 * that of its key, and above that of the previous row's key. Implementations are thread-safe.
 */
public interface PinLists {
    /** Returns the prefix of the rows' keys. */
    byte[] prefix();

    /** Returns the log positions that a row's value lists, in ascending order. */
    long[] positions(byte[] value);
}
