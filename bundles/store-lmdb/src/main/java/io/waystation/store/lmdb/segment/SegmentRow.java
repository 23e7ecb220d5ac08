package io.waystation.store.lmdb.segment;

/**
 * An entry in the segment list, which is stored in the state environment.
 *
 * @param basePosition the position of the segment's first record, which is also its directory's
 *     name
 * @param firstIndex the index of the segment's first frame
 * @param firstTimeMs the store time of the segment's first record
 */
public record SegmentRow(long basePosition, long firstIndex, long firstTimeMs) {}
