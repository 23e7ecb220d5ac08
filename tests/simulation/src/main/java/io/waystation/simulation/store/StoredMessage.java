package io.waystation.simulation.store;

/**
 * An applied message.
 *
 * @param position the log position of the message's entry
 * @param message the message's bytes in the stored layout
 */
@SuppressWarnings("ArrayRecordComponent") // Safe: equals() is never called on this record.
record StoredMessage(
        long offset,
        long position,
        long storeTimeMs,
        int tagsHash,
        long[] keyHashes,
        byte[] message) {

    boolean hasKey(long hash) {
        for (long key : keyHashes) {
            if (key == hash) {
                return true;
            }
        }
        return false;
    }
}
