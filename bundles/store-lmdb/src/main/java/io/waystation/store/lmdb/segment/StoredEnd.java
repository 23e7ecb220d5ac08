package io.waystation.store.lmdb.segment;

/**
 * The end of the log in LMDB.
 *
 * @param index the index of the last frame
 * @param position the position after the last record
 * @param term the term of the last frame
 */
public record StoredEnd(long index, long position, long term) {}
