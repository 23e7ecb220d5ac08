package io.waystation.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.internal.log.Lineage.Comparison;
import io.waystation.internal.log.Lineage.Relation;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/** All records have the same length, so positions alone cannot tell the logs apart. */
class LineageTest {
    private static final int LENGTH = 64;

    private final BatchBuilder builder = new BatchBuilder(LENGTH);
    private int content;

    @Test
    void aShorterCopyIsAPrefix() {
        Lineage early = write(Lineage.EMPTY, 1, 2);
        Lineage later = write(write(early, 1, 3), 2, 1);

        assertEquals(new Comparison(Relation.EQUAL, 2 * LENGTH), early.compare(early));
        assertEquals(new Comparison(Relation.PREFIX, 2 * LENGTH), early.compare(later));
        assertEquals(new Comparison(Relation.EXTENSION, 2 * LENGTH), later.compare(early));
        assertEquals(new Comparison(Relation.PREFIX, 0), Lineage.EMPTY.compare(later));
    }

    @Test
    void aRestoredLogForksAtTheBackup() {
        Lineage backup = write(Lineage.EMPTY, 1, 2);

        assertForked(2, write(backup, 1, 20), write(backup, 2, 30));
        assertForked(2, write(backup, 2, 5), write(backup, 3, 5));
    }

    @Test
    void anOffsetGapDoesNotContinueTheEpochBeforeIt() {
        Lineage backup = write(Lineage.EMPTY, 1, 2);
        Lineage restored = backup.after(BatchBuilder.gap(1L << 44, 0));

        assertForked(2, write(backup, 1, 1), restored);
        assertEquals(Relation.PREFIX, restored.compare(write(restored, 2, 1)).relation());
    }

    @Test
    void twoCopiesOfOneMasterAreNotEqual() {
        Lineage common = write(write(Lineage.EMPTY, 1, 2), 2, 1);

        assertForked(2, write(common, 2, 1), write(common, 2, 1));
    }

    @Test
    void logsThatBeganSeparatelyAreUnrelated() {
        Lineage log = write(Lineage.EMPTY, 1, 2);

        assertEquals(Relation.UNRELATED, log.compare(write(Lineage.EMPTY, 2, 2)).relation());
        assertEquals(Relation.UNRELATED, log.compare(write(Lineage.EMPTY, 0, 2)).relation());
    }

    @Test
    void recordsWithoutAnEpochProveOnlyTheirOwnEnd() {
        Lineage early = write(Lineage.EMPTY, 0, 2);
        Lineage atUpgrade = write(early, 0, 1);
        Lineage finalized = write(atUpgrade, 1, 1);

        assertEquals(List.of(), atUpgrade.epochs());
        assertEquals(new Comparison(Relation.UNKNOWN, 0), early.compare(finalized));
        assertEquals(Relation.UNKNOWN, early.compare(write(Lineage.EMPTY, 0, 2)).relation());
        assertEquals(Relation.EQUAL, early.compare(early).relation());
        assertEquals(Relation.PREFIX, atUpgrade.compare(finalized).relation());
        assertForked(3, finalized, write(atUpgrade, 2, 1));
    }

    @Test
    void forgottenEpochsProveNothing() {
        Lineage early = write(Lineage.EMPTY, 1, 1);
        Lineage log = write(early, 1, 1);
        for (int id = 2; id <= Lineage.EPOCHS_MAX; id++) {
            log = write(log, id, 1);
        }
        assertEquals(Relation.PREFIX, early.compare(log).relation());

        log = write(log, -1, 1);

        assertEquals(Lineage.EPOCHS_MAX, log.epochs().size());
        assertEquals(Relation.UNKNOWN, early.compare(log).relation());
    }

    @Test
    void keepsItsFormats() {
        String hex =
                "01"
                        + "0000000000000001"
                        + "0000000000000080"
                        + "00000009"
                        + "0001"
                        + "fffffffffffffffe"
                        + "0000000000000040"
                        + "00000007";
        byte[] bytes = HexFormat.of().parseHex(hex);
        Lineage lineage = new Lineage(1, List.of(new Lineage.Epoch(-2, 64, 7)), 128, 9);

        assertEquals(hex, HexFormat.of().formatHex(lineage.encode()));
        assertEquals(lineage, Lineage.decode(ByteBuffer.wrap(bytes)));
        assertThrows(
                WaystationException.class,
                () -> Lineage.decode(ByteBuffer.wrap(bytes, 0, bytes.length - 1)));

        builder.begin(0, 0, 0x01020304_f5f6f7f8L);
        BatchRecord record = builder.finish();
        assertEquals(0x01020304, record.bytes().getInt(28));
        assertEquals(0xf5f6f7f8, record.bytes().getInt(40));
        assertEquals(0x01020304_f5f6f7f8L, record.epochId());
    }

    private Lineage write(Lineage log, long epochId, int records) {
        Lineage result = log;
        for (int i = 0; i < records; i++) {
            builder.begin(result.endPosition(), 0, epochId);
            builder.beginEntry(EntryKind.TRIM, 1, Integer.BYTES).putInt(content++);
            builder.endEntry();
            result = result.after(builder.finish());
        }
        return result;
    }

    private static void assertForked(int commonRecords, Lineage first, Lineage second) {
        Comparison expected = new Comparison(Relation.FORKED, (long) commonRecords * LENGTH);
        assertEquals(expected, first.compare(second));
        assertEquals(expected, second.compare(first));
    }
}
