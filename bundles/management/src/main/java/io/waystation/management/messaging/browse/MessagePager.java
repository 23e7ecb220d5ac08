package io.waystation.management.messaging.browse;

import io.waystation.management.core.connect.Requests;
import io.waystation.management.messaging.FoundMessage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Builds one page of a message search by merging several queues in store time order. It buffers
 * message summaries rather than bodies, so memory use stays low even with many queues.
 */
final class MessagePager {
    /**
     * Maximum number of messages scanned for one page. A page ends early when it reaches this limit
     * or {@link #SCANNED_CHARS_MAX} body characters, which bounds the work per call.
     */
    static final int SCANNED_MAX = 20_000;

    private static final long SCANNED_CHARS_MAX = 256L << 20;

    private static final int BUFFERED_MAX = 4_096;
    private static final int POSITION_DIGITS = 16;

    /**
     * A buffered message. Its log position, in fixed-width hexadecimal, orders messages stored in
     * the same millisecond.
     */
    private record Entry(
            MessageSummary summary,
            String position,
            int chars,
            boolean matches,
            boolean isUnreadable) {}

    private static final Comparator<Entry> OLDEST_FIRST =
            Comparator.<Entry>comparingLong(entry -> entry.summary.storedAtMs())
                    .thenComparing(Entry::position);

    private final QueueReader reader;
    private final MessageQuery query;
    private final Predicate<FoundMessage> isResent;

    MessagePager(QueueReader reader, MessageQuery query, Predicate<FoundMessage> isResent) {
        this.reader = reader;
        this.query = query;
        this.isResent = isResent;
    }

    MessagePage page(List<QueueRange> ranges, int limit) {
        int wanted = query.filtersContent() ? BUFFERED_MAX : limit;
        int chunk = Math.clamp(wanted / Math.max(1, ranges.size()) + 1L, 4, QueueReader.BATCH);
        List<Source> sources = Requests.map(ranges, range -> new Source(range, chunk));
        PriorityQueue<Source> heads =
                new PriorityQueue<>(
                        Comparator.comparing(
                                source -> source.buffer.getFirst(),
                                query.newestFirst() ? OLDEST_FIRST.reversed() : OLDEST_FIRST));
        sources.stream().filter(source -> !source.buffer.isEmpty()).forEach(heads::add);

        List<MessageSummary> found = new ArrayList<>();
        int scanned = 0;
        long chars = 0;
        long unreadable = 0;
        while (!heads.isEmpty()
                && found.size() < limit
                && scanned < SCANNED_MAX
                && chars < SCANNED_CHARS_MAX) {
            Source source = heads.remove();
            Entry entry = source.take();
            scanned++;
            chars += entry.chars;
            unreadable += entry.isUnreadable ? 1 : 0;
            if (entry.matches) {
                found.add(entry.summary);
            }
            if (!source.buffer.isEmpty()) {
                heads.add(source);
            }
        }
        return new MessagePage(
                found,
                scanned,
                QueueRange.encode(heads.stream().map(source -> source.remaining).toList()),
                unreadable,
                List.of());
    }

    private Entry entry(FoundMessage message) {
        String id = message.brokerId();
        return new Entry(
                MessageSummary.of(message, isResent.test(message)),
                id.substring(id.length() - POSITION_DIGITS),
                message.body().length(),
                query.matches(message),
                query.cannotDecide(message));
    }

    /**
     * A buffered reader for one queue, which returns messages in the query's order. Its buffer is
     * empty only when the queue is exhausted.
     */
    private final class Source {
        private final Deque<Entry> buffer = new ArrayDeque<>();
        private final int chunk;
        private QueueRange remaining;

        Source(QueueRange range, int chunk) {
            this.remaining = range;
            this.chunk = chunk;
            fill();
        }

        Entry take() {
            Entry entry = buffer.removeFirst();
            long offset = entry.summary.offset();
            remaining =
                    query.newestFirst()
                            ? remaining.endingAt(offset)
                            : remaining.startingAt(offset + 1);
            if (buffer.isEmpty()) {
                fill();
            }
            return entry;
        }

        private void fill() {
            if (!query.newestFirst()) {
                reader.read(remaining, chunk).forEach(message -> buffer.addLast(entry(message)));
                return;
            }
            while (buffer.isEmpty() && !remaining.isEmpty()) {
                long start = Math.max(remaining.from(), remaining.to() - chunk);
                reader.batches(remaining.startingAt(start))
                        .flatMap(List::stream)
                        .forEach(message -> buffer.addFirst(entry(message)));
                if (buffer.isEmpty()) {
                    remaining = withoutTrailingGap(remaining.endingAt(start));
                }
            }
        }
    }

    /**
     * Returns the range without any trailing offsets that hold no message. It uses a binary search,
     * because brokers only read forward and such a gap can span millions of offsets.
     */
    private QueueRange withoutTrailingGap(QueueRange range) {
        QueueRange unknown = range;
        while (!unknown.isEmpty()) {
            long middle = (unknown.from() + unknown.to()) >>> 1;
            List<FoundMessage> next = reader.read(unknown.startingAt(middle), 1);
            unknown =
                    next.isEmpty()
                            ? unknown.endingAt(middle)
                            : unknown.startingAt(next.getFirst().offset() + 1);
        }
        return range.endingAt(unknown.to());
    }
}
