package io.waystation.store.lmdb.segment;

import io.waystation.store.lmdb.index.KeyList;
import io.waystation.store.lmdb.index.QueueRun;

import java.util.List;

/**
 * The data that one flush adds to a segment.
 *
 * @param firstIndex the index of the first frame
 * @param lastIndex the index of the last frame
 * @param endPosition the position after the last record
 * @param runs the queue index entries; the runs of each queue are in offset order
 * @param keys the key index entries
 */
public record SegmentPart(
        long firstIndex, long lastIndex, long endPosition, List<QueueRun> runs, KeyList keys) {}
