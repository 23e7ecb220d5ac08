package io.waystation.management.messaging.browse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.management.messaging.FoundMessage;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class MessagePagerTest {
    private final List<FoundMessage> log = new ArrayList<>();
    private final List<TreeMap<Long, FoundMessage>> queues =
            Stream.generate(TreeMap<Long, FoundMessage>::new).limit(5).toList();
    private final long[] ends = new long[5];

    @Test
    void pagesCoverEveryMatchOnceAndInOrderDespiteGapsAndShortReads() {
        Random random = new Random(22);
        for (int i = 0; i < 2_000; i++) {
            int queue = random.nextInt(4);
            append(queue, random.nextInt(10) == 0 ? "Needle" : "hay");
            ends[queue] += random.nextInt(50) == 0 ? 1L << random.nextInt(40) : 0;
        }
        ends[0] += 1_000_000;
        for (String text : List.of("", "needle")) {
            List<String> expected =
                    log.stream()
                            .filter(message -> text.isEmpty() || message.body().equals("Needle"))
                            .map(FoundMessage::id)
                            .toList();
            for (int limit : List.of(1, 50, 1_000)) {
                assertEquals(expected, ids(pages(text, false, limit)));
                assertEquals(expected.reversed(), ids(pages(text, true, limit)));
            }
        }
    }

    @Test
    void aPageThatReachesTheScanLimitHasACursor() {
        append(0, "needle");
        IntStream.range(0, MessagePager.SCANNED_MAX).forEach(i -> append(0, "hay"));
        List<MessagePage> pages = pages("needle", true, 50);
        assertEquals(List.of(), pages.getFirst().messages());
        assertEquals(List.of("0"), ids(pages));
    }

    @Test
    void skipsMessagesThatExpiredAfterTheSearchStarted() {
        IntStream.range(0, 500).forEach(i -> append(0, "hay"));
        queues.getFirst().headMap(498L).clear();
        assertEquals(List.of("499", "498"), ids(pages("", true, 1)));
    }

    @Test
    void rejectsMalformedCursors() {
        for (String cursor :
                List.of("x", "g1:0:-1:5", "g1:0:0:5,", "g1:0:0:99999999999999999999")) {
            assertThrows(IllegalArgumentException.class, () -> QueueRange.decode("t", cursor));
        }
    }

    private void append(int queue, String body) {
        int number = log.size();
        FoundMessage message =
                new FoundMessage(
                        "t",
                        "g1",
                        queue,
                        ends[queue]++,
                        Integer.toString(number),
                        "%032X".formatted(number),
                        "",
                        List.of(),
                        0,
                        number / 10,
                        body,
                        true,
                        Map.of(),
                        false,
                        null);
        log.add(message);
        queues.get(queue).put(message.offset(), message);
    }

    /** Returns at most seven messages, like a broker that reaches its response size limit. */
    private List<FoundMessage> read(QueueRange range, int max) {
        return queues
                .get(range.queue().queueId())
                .subMap(range.from(), range.to())
                .values()
                .stream()
                .limit(Math.min(7, max))
                .toList();
    }

    private List<MessagePage> pages(String text, boolean newestFirst, int limit) {
        MessageQuery query = new MessageQuery("t", "", -1, 0, 0, "", text, newestFirst);
        String cursor =
                QueueRange.encode(
                        IntStream.range(0, ends.length)
                                .mapToObj(id ->
                                        new QueueRange(
                                                new MessageQueue("t", "g1", id), 0, ends[id]))
                                .toList());
        List<MessagePage> pages = new ArrayList<>();
        while (!cursor.isEmpty()) {
            pages.add(
                    new MessagePager(this::read, query, message -> false)
                            .page(QueueRange.decode("t", cursor), limit));
            cursor = pages.getLast().next();
        }
        return pages;
    }

    private static List<String> ids(List<MessagePage> pages) {
        return pages.stream()
                .flatMap(page -> page.messages().stream())
                .map(MessageSummary::id)
                .toList();
    }
}
