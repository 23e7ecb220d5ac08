package io.waystation.broker.group;

import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.QueueIndex;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * One look at the queues for a {@link PopCommand}, and what it has found so far. For the executor;
 * while it reads elsewhere, for who reads.
 */
final class PopAttempt {
    private static final int SCANNED_MAX = 16_384;

    private final PopPolls.Poll poll;
    private final long beganNs;
    private final List<Source> sources;
    private final Deque<Source> left;
    private final List<Range> ranges = new ArrayList<>();
    private final List<PopCodec.Part> parts = new ArrayList<>();
    private final List<PopDelivery> repeated = new ArrayList<>();
    private int messages;
    private int bytes;
    private long popTimeMsMin;
    private boolean isAtBound;
    private boolean isCongested;
    private @Nullable RuntimeException failure;

    /** A queue that messages may come from. */
    record Source(QueueKey key, TopicSettings topic, int queueId, boolean isRetry) {}

    /**
     * What is read of a queue.
     *
     * @param known where the group was known to go on; null when it was never there
     * @param from the first offset that is read
     * @param to behind the last
     * @param unsettled in ordered POP what is given again, in place of what comes next
     * @param isRepeat whether a client repeats its request, which does not count as a retry
     */
    record Range(
            Source source,
            @Nullable Long known,
            long from,
            long to,
            List<PopDelivery> unsettled,
            boolean isRepeat) {

        static Range ahead(Source source, @Nullable Long known, long from, long to) {
            return new Range(source, known, from, to, List.of(), false);
        }

        /** A group that was never there begins there, and is given nothing yet. */
        static Range none(Source source, long from) {
            return ahead(source, null, from, from);
        }

        static Range again(
                Source source,
                @Nullable Long known,
                List<PopDelivery> unsettled,
                boolean isRepeat) {
            long first = unsettled.getFirst().receipt().offset();
            return new Range(
                    source, known, first, known == null ? first : known, unsettled, isRepeat);
        }

        QueueKey key() {
            return source.key;
        }
    }

    PopAttempt(PopPolls.Poll poll, long beganNs, List<Source> sources) {
        this.poll = poll;
        this.beganNs = beganNs;
        this.sources = sources;
        this.left = new ArrayDeque<>(sources);
    }

    PopPolls.Poll poll() {
        return poll;
    }

    long beganNs() {
        return beganNs;
    }

    List<Source> sources() {
        return sources;
    }

    /** The next queue to look at; null when there is none, or no room for more messages. */
    @Nullable Source next() {
        return isFull() || isCongested || failure != null ? null : left.poll();
    }

    /** A queue has messages, but its consumers have too many unsettled. */
    void atBound() {
        isAtBound = true;
    }

    /** Whether it took no messages because there is no memory for the response. */
    boolean isCongested() {
        return isCongested;
    }

    boolean isAtBound() {
        return isAtBound;
    }

    /** What was read, also where nothing was found. */
    List<Range> ranges() {
        return ranges;
    }

    /** What is to be written of each range. */
    List<PopCodec.Part> parts() {
        return parts;
    }

    /** Returns the open deliveries that this response repeats; they are in no part. */
    List<PopDelivery> repeated() {
        return repeated;
    }

    int messages() {
        return messages;
    }

    /** Receipts of messages that are given again have to be other than before. */
    long popTimeMsMin() {
        return popTimeMsMin;
    }

    @Nullable RuntimeException failure() {
        return failure;
    }

    /** Reads a range; may wait for the disk. Keeps what goes wrong. */
    void read(GroupStore store, Range range) {
        if (messages == 0 && !poll.command().hasRoom()) {
            isCongested = true;
            return;
        }
        ranges.add(range);
        QueueIndex queue = store.queue(range.key().queue());
        try {
            if (range.unsettled.isEmpty()) {
                readAhead(queue, range);
            } else {
                readAgain(queue, range);
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private void readAhead(QueueIndex queue, Range range) {
        List<Long> offsets = new ArrayList<>();
        long next = range.from;
        if (range.to > range.from) {
            QueueIndex.QueueRead read =
                    queue.read(
                            range.from,
                            limits((int) Math.min(SCANNED_MAX, range.to - range.from)),
                            range.source.isRetry ? tags -> true : poll.command().tags(),
                            (offset, message) -> {
                                if (!wants(range.source, message)) {
                                    return false;
                                }
                                take(range.source, offset, 0, message);
                                return offsets.add(offset);
                            });
            next = read.nextOffset();
        }
        parts.add(new PopCodec.Part(range.key(), next, offsets));
    }

    private boolean wants(Source source, ByteBuffer message) {
        return source.isRetry
                ? poll.command().wantsRetry(source.topic.name(), message)
                : poll.command().wants(message);
    }

    private void readAgain(QueueIndex queue, Range range) {
        List<Long> offsets = new ArrayList<>();
        for (PopDelivery delivery : range.unsettled) {
            if (isFull()) {
                break;
            }
            popTimeMsMin = Math.max(popTimeMsMin, delivery.receipt().popTimeMs() + 1);
            queue.read(
                    delivery.receipt().offset(),
                    limits(1),
                    tags -> true,
                    (offset, message) -> {
                        if (range.isRepeat) {
                            take(range.source, offset, delivery.attempts() - 1, message);
                            return repeated.add(delivery);
                        }
                        take(range.source, offset, delivery.attempts(), message);
                        return offsets.add(offset);
                    });
        }
        parts.add(new PopCodec.Part(range.key(), range.to, offsets));
    }

    private QueueIndex.Limits limits(int scannedMax) {
        PopCommand.Wanted wanted = poll.command().wanted();
        return new QueueIndex.Limits(
                wanted.messagesMax() - messages, wanted.bytesMax() - bytes, scannedMax);
    }

    private boolean isFull() {
        PopCommand.Wanted wanted = poll.command().wanted();
        return messages >= wanted.messagesMax() || bytes >= wanted.bytesMax();
    }

    private void take(Source source, long offset, int attempts, ByteBuffer message) {
        messages++;
        bytes += message.remaining();
        PopCommand.Place place =
                new PopCommand.Place(source.topic, source.isRetry, source.queueId, offset);
        poll.command().take(place, attempts, message);
    }
}
