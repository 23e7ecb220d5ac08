package io.waystation.broker.group.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.DeadLetterMarks;
import io.waystation.broker.group.format.OffsetRanges;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.pop.PopFixture;
import io.waystation.broker.group.produce.SendCommand;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Tests the marks of dead letters, for which the fixture's topic stands. */
final class DeadLetterLogTest extends PopFixture {
    private static final HexFormat HEX = HexFormat.of();

    @Test
    void copiesEachDeadLetterOnceAlsoAfterARestart() {
        sendToOneQueue("0", "1", "2", "3");
        copy(2);
        copy(2);
        group.executor.run();
        restart(group.store);

        IntStream.range(0, 4).forEach(this::copy);
        group.executor.run();

        assertEquals(List.of("2", "0", "1", "3"), group.bodies("%RETRY%g", 0));
        assertEquals(4, offset());
        assertFalse(StateKeys.exists(group.store.state(), StateKeys.DEAD_LETTER_MARKS));
    }

    @Test
    void keepsItsLevel4Format() {
        String range = "0000000000000001" + "0000000000000002";
        ByteBuffer out = ByteBuffer.allocate(DeadLetterMarks.length(1));
        DeadLetterMarks.encode(out, 7, new OffsetRanges().add(1, 2));
        assertEquals("0000000000000007" + range, HEX.formatHex(out.array()));

        sendToOneQueue("0", "1");
        assertEquals("marking done", mark(1));
        assertEquals(
                range,
                HEX.formatHex(
                        group.store.state().get(HEX.parseHex("6d" + HEX.toHexDigits(queue())))));
    }

    @Test
    void rangesBehaveLikeASetOfOffsets() {
        Random random = new Random(1);
        OffsetRanges ranges = new OffsetRanges();
        BitSet absent = new BitSet();
        absent.set(0, 500);
        for (int i = 0; i < 300; i++) {
            int from = random.nextInt(490);
            int to = from + 1 + random.nextInt(6);
            assertEquals(
                    absent.nextClearBit(from) < to,
                    ranges.intersects(new OffsetRanges().add(from, to)));
            ranges.add(from, to);
            absent.clear(from, to);
            BitSet found = new BitSet();
            ranges.complement(0, 500)
                    .ranges()
                    .forEach((start, end) -> found.set(start.intValue(), end.intValue()));
            assertEquals(absent, found);
            assertEquals(absent.nextSetBit(from), ranges.firstAbsent(from));
        }
    }

    private String mark(long offset) {
        group.engine
                .deadLetters()
                .mark(
                        new QueueKey("g", queue()),
                        new OffsetRanges().add(offset, offset + 1),
                        group.completion("marking"));
        group.executor.run();
        return group.drainEvents().getLast();
    }

    private void copy(long offset) {
        SendCommand send =
                group.sendCommand(
                        "%RETRY%g", 0, List.of(GroupFixture.draft(Long.toString(offset), "")));
        send.setEffect(
                group.engine
                        .deadLetters()
                        .marking(
                                new QueueKey("g", queue()),
                                new OffsetRanges().add(offset, offset + 1)));
        group.engine.sends().send(send);
    }
}
