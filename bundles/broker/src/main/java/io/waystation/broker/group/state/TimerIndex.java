package io.waystation.broker.group.state;

import io.waystation.broker.group.format.DueEntry;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds a scheduled message by its key, in steps. The state table orders them by due time, so the
 * first search of a crowded time reads all its rows. It leaves the key fingerprints of each block
 * of rows in memory, and later searches read only the block that has their key
 * (docs/design/performance.md#long-work-on-the-groups-thread). Confined to the group's executor.
 */
public final class TimerIndex {
    private static final int BLOCK_ROWS = 1_024;

    /** A block that grows beyond this is dropped, and the next search divides its rows anew. */
    private static final int BLOCK_ROWS_MAX = 2 * BLOCK_ROWS;

    /** About 32 MiB of fingerprints, and twice that if all blocks have grown. */
    private static final int BLOCKS_MAX = 8_192;

    /** Far more than the attempts of one send. It bounds the work of one recall. */
    private static final int FOUND_MAX = 1_024;

    private final StateTable table;

    /** By the start of their ranges, which do not overlap. */
    private final TreeMap<DueEntry, Block> blocks = new TreeMap<>();

    private record Row(DueEntry due, long firstKey) {}

    /** The fingerprints of all messages in a range, and of those that have left it. */
    private static final class Block {
        /** Exclusive. */
        final DueEntry end;

        /** Sorted, with one element for each message. */
        int[] fingerprints;

        Block(DueEntry end, List<Row> rows) {
            this.end = end;
            fingerprints =
                    rows.stream().mapToInt(row -> Long.hashCode(row.firstKey)).sorted().toArray();
        }

        boolean mayContain(long firstKey) {
            return Arrays.binarySearch(fingerprints, Long.hashCode(firstKey)) >= 0;
        }

        void add(long firstKey) {
            int found = Arrays.binarySearch(fingerprints, Long.hashCode(firstKey));
            int at = found < 0 ? -found - 1 : found;
            int[] grown = Arrays.copyOf(fingerprints, fingerprints.length + 1);
            System.arraycopy(fingerprints, at, grown, at + 1, fingerprints.length - at);
            grown[at] = Long.hashCode(firstKey);
            fingerprints = grown;
        }
    }

    TimerIndex(StateTable table) {
        this.table = table;
    }

    /** Frees the memory. Searches in progress continue. */
    public void clear() {
        blocks.clear();
    }

    /** Must be called for each message that is added to the state table. */
    void added(DueEntry due, long firstKey) {
        Map.Entry<DueEntry, Block> covering = covering(due);
        if (covering == null) {
            return;
        }
        if (covering.getValue().fingerprints.length < BLOCK_ROWS_MAX) {
            covering.getValue().add(firstKey);
        } else {
            blocks.remove(covering.getKey());
        }
    }

    private Map.@Nullable Entry<DueEntry, Block> covering(DueEntry due) {
        Map.Entry<DueEntry, Block> floor = blocks.floorEntry(due);
        return floor != null && due.compareTo(floor.getValue().end) < 0 ? floor : null;
    }

    private List<Row> read(DueEntry from, DueEntry end, int rowsMax) {
        List<Row> rows = new ArrayList<>();
        table.scan(
                StateKeys.prefix(StateKeys.TIMER),
                StateKeys.due(StateKeys.TIMER, from),
                rowsMax,
                (key, value) -> {
                    Row row = new Row(StateKeys.due(key), StateKeys.number(value, Integer.BYTES));
                    return row.due.compareTo(end) < 0 && rows.add(row);
                });
        return rows;
    }

    /** A search for the messages with a key that are due in a range of times. */
    public final class Search {
        private final long firstKey;
        private final long endPosition;
        private final DueEntry end;
        private DueEntry next;
        private final List<DueEntry> found = new ArrayList<>();

        Search(long fromMs, long toMs, long firstKey, long endPosition) {
            this.firstKey = firstKey;
            this.endPosition = endPosition;
            next = new DueEntry(fromMs, 0);
            end = new DueEntry(toMs, Long.MAX_VALUE);
        }

        public boolean isFinished() {
            return found.size() == FOUND_MAX || next.compareTo(end) >= 0;
        }

        /** Returns the messages by due time. Each was pending at the step that found it. */
        public List<DueEntry> found() {
            return found;
        }

        /** Examines one block, and returns the number of rows that it has read. */
        public int step() {
            Map.Entry<DueEntry, Block> covering = covering(next);
            List<Row> rows = covering == null ? readNewBlock() : readKnown(covering.getValue());
            for (Row row : rows) {
                if (row.firstKey == firstKey
                        && row.due.position() < endPosition
                        && found.size() < FOUND_MAX) {
                    found.add(row.due);
                }
            }
            return rows.size();
        }

        private List<Row> readKnown(Block block) {
            DueEntry from = next;
            next = block.end.compareTo(end) < 0 ? block.end : end;
            return block.mayContain(firstKey) ? read(from, next, BLOCK_ROWS_MAX) : List.of();
        }

        private List<Row> readNewBlock() {
            DueEntry from = next;
            DueEntry following = blocks.higherKey(from);
            boolean isGap = following != null && following.compareTo(end) < 0;
            next = following != null && isGap ? following : end;
            List<Row> rows = read(from, next, BLOCK_ROWS);
            boolean isFull = rows.size() == BLOCK_ROWS;
            if (isFull) {
                DueEntry last = rows.getLast().due;
                next = new DueEntry(last.timeMs(), last.position() + 1);
            }
            // The few rows at the end of a search are cheap to read again, but many gaps are not.
            if (isFull || (isGap && !rows.isEmpty())) {
                if (blocks.size() == BLOCKS_MAX) {
                    clear();
                }
                blocks.put(from, new Block(next, rows));
            }
            return rows;
        }
    }
}
