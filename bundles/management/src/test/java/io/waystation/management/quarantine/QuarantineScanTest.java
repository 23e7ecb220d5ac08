package io.waystation.management.quarantine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.Term;
import io.waystation.spi.replication.KeptMessage;
import io.waystation.spi.replication.KeptMessage.Kind;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Going through a tail some messages at a time. */
final class QuarantineScanTest {
    private static final KeptMessage MESSAGE =
            new KeptMessage(Kind.SENT, Term.of(0, 0, 1), ByteBuffer.allocate(0));

    /** The numbers of each walk. */
    private static List<List<Long>> walks(int messages, int atOnce) {
        List<List<Long>> walks = new ArrayList<>();
        long from = 0;
        while (from >= 0) {
            List<Long> taken = new ArrayList<>();
            QuarantineScan walk =
                    new QuarantineScan(from) {
                        @Override
                        boolean isEnough() {
                            return taken.size() >= atOnce;
                        }

                        @Override
                        void take(long number, KeptMessage message) {
                            taken.add(number);
                        }
                    };
            boolean unused = LongStream.range(from, messages).allMatch(i -> walk.test(MESSAGE));
            walks.add(taken);
            from = walk.next();
        }
        return walks;
    }

    @Test
    void takesEachMessageOnce() {
        assertEquals(List.of(List.of(0L, 1L), List.of(2L, 3L), List.of(4L)), walks(5, 2));
        assertEquals(List.of(List.of(0L, 1L), List.of(2L, 3L)), walks(4, 2));
        assertEquals(List.of(List.of()), walks(0, 2));
    }

    @Test
    void getsOnWhereOneMessageIsTooMuch() {
        assertEquals(List.of(List.of(0L), List.of(1L)), walks(2, 0));
    }
}
