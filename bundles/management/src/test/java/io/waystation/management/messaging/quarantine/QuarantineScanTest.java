package io.waystation.management.messaging.quarantine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.replication.KeptMessage.Kind;
import io.waystation.spi.Term;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Tests paging through the messages of a quarantined log tail. */
final class QuarantineScanTest {
    private static final KeptMessage MESSAGE =
            new KeptMessage(Kind.SENT, Term.of(0, 0, 1), ByteBuffer.allocate(0));

    /** Scans a quarantined log tail page by page, and returns the message indexes of each page. */
    private static List<List<Long>> pages(int messages, int pageSize) {
        List<List<Long>> pages = new ArrayList<>();
        long from = 0;
        while (from >= 0) {
            List<Long> page = new ArrayList<>();
            QuarantineScan scan =
                    new QuarantineScan(from) {
                        @Override
                        boolean isPageFull() {
                            return page.size() >= pageSize;
                        }

                        @Override
                        void process(long number, KeptMessage message) {
                            page.add(number);
                        }
                    };
            boolean _ = LongStream.range(from, messages).allMatch(i -> scan.test(MESSAGE));
            pages.add(page);
            from = scan.next();
        }
        return pages;
    }

    @Test
    void visitsEachMessageOnce() {
        assertEquals(List.of(List.of(0L, 1L), List.of(2L, 3L), List.of(4L)), pages(5, 2));
        assertEquals(List.of(List.of(0L, 1L), List.of(2L, 3L)), pages(4, 2));
        assertEquals(List.of(List.of()), pages(0, 2));
    }

    @Test
    void advancesEvenIfOneMessageExceedsThePage() {
        assertEquals(List.of(List.of(0L), List.of(1L)), pages(2, 0));
    }
}
