package io.waystation.broker.group.pop;

import io.waystation.broker.group.format.PopCodec;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.SkippedMessages;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * One pass over the queues for a {@link PopCommand}, with the messages found so far. Confined to
 * the group's executor, except that a disk read hands it over to the reader thread until that read
 * ends.
 */
final class PopAttempt {
    private static final int SCANNED_MAX = 16_384;

    private final PopLongPolls.Poll poll;
    private final long startNs;
    private final List<Source> sources;
    private final Deque<Source> remainingSources;
    private final List<Range> ranges = new ArrayList<>();
    private final List<PopCodec.Part> parts = new ArrayList<>();
    private final List<PopDelivery> repeated = new ArrayList<>();
    private int messages;
    private int bytes;
    private long skipped;
    private long popTimeMsMin;
    private boolean isAtLimit;
    private boolean isCongested;
    private boolean isBlocked;
    private @Nullable RuntimeException failure;

    /** A queue from which messages may be delivered. */
    record Source(QueueKey key, TopicSettings topic, int queueId, boolean isRetry) {}

    /**
     * A range of offsets to read from one queue.
     *
     * @param groupOffset the consumer group's next offset when the range was chosen, or null if it
     *     had none
     * @param from the first offset to read
     * @param to the end offset, exclusive
     * @param unsettled in ordered POP, the open deliveries to redeliver instead of new messages
     * @param isRepeat whether a client repeats its request, which does not count as a retry
     */
    record Range(
            Source source,
            @Nullable Long groupOffset,
            long from,
            long to,
            List<PopDelivery> unsettled,
            boolean isRepeat) {

        static Range ofNewMessages(Source source, @Nullable Long groupOffset, long from, long to) {
            return new Range(source, groupOffset, from, to, List.of(), false);
        }

        static Range ofRedeliveries(
                Source source,
                @Nullable Long groupOffset,
                List<PopDelivery> unsettled,
                boolean isRepeat) {
            long first = unsettled.getFirst().receipt().offset();
            return new Range(
                    source,
                    groupOffset,
                    first,
                    groupOffset == null ? first : groupOffset,
                    unsettled,
                    isRepeat);
        }

        QueueKey key() {
            return source.key;
        }
    }

    PopAttempt(PopLongPolls.Poll poll, long startNs, List<Source> sources) {
        this.poll = poll;
        this.startNs = startNs;
        this.sources = sources;
        this.remainingSources = new ArrayDeque<>(sources);
    }

    PopLongPolls.Poll poll() {
        return poll;
    }

    long startNs() {
        return startNs;
    }

    List<Source> sources() {
        return sources;
    }

    /**
     * Returns the next queue to read, or null if none is left, the response is full, memory is
     * short or a read has failed.
     */
    @Nullable Source next() {
        return isFull() || isCongested || failure != null ? null : remainingSources.poll();
    }

    /**
     * Records that a queue has messages but was skipped because the limit on open deliveries is
     * reached.
     */
    void markAtLimit() {
        isAtLimit = true;
    }

    /** Returns whether reading was skipped because there is not enough memory for the response. */
    boolean isCongested() {
        return isCongested;
    }

    /** Returns whether the next message of some queue is for a member with another filter. */
    boolean isBlocked() {
        return isBlocked;
    }

    boolean isAtLimit() {
        return isAtLimit;
    }

    /** Returns the ranges that were read, including those that yielded no messages. */
    List<Range> ranges() {
        return ranges;
    }

    /** Returns the deliveries to write to the log, one part per range. */
    List<PopCodec.Part> parts() {
        return parts;
    }

    /**
     * Returns the unacknowledged deliveries that are sent again because the client retried its
     * request. They are not included in {@link #parts}.
     */
    List<PopDelivery> repeated() {
        return repeated;
    }

    int messages() {
        return messages;
    }

    /** Returns the number of messages in the ranges that the filter has rejected. */
    long skipped() {
        return skipped;
    }

    /**
     * Returns the lowest POP time that the response may use, so that each redelivered message gets
     * a receipt that differs from its previous one.
     */
    long popTimeMsMin() {
        return popTimeMsMin;
    }

    @Nullable RuntimeException failure() {
        return failure;
    }

    /**
     * Reads the messages in an offset range, possibly from disk. If reading fails, the exception is
     * saved for {@link #failure} instead of being thrown.
     */
    void read(GroupStore store, Range range) {
        if (messages == 0 && !poll.command().hasResponseMemory()) {
            isCongested = true;
            return;
        }
        ranges.add(range);
        QueueIndex queue = store.queue(range.key().queue());
        try {
            if (range.unsettled.isEmpty()) {
                readNewMessages(queue, range);
            } else {
                readRedeliveries(queue, range);
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private void readNewMessages(QueueIndex queue, Range range) {
        List<Long> offsets = new ArrayList<>();
        long next = range.from;
        if (range.to > range.from) {
            QueueIndex.QueueRead read = readRange(queue, range, offsets);
            next = read.nextOffset();
            if (next == range.from) {
                isBlocked = true;
                ranges.removeLast();
                return;
            }
            skipped += range.source.isRetry ? 0 : SkippedMessages.count(queue, range.from, read);
        }
        parts.add(new PopCodec.Part(range.key(), next, offsets));
    }

    private QueueIndex.QueueRead readRange(QueueIndex queue, Range range, List<Long> offsets) {
        PopCommand command = poll.command();
        QueueIndex.Limits limits = limits((int) Math.min(SCANNED_MAX, range.to - range.from));
        MessageSink taken =
                (offset, message) -> {
                    addMessage(range.source, offset, 0, message);
                    return offsets.add(offset);
                };
        if (!range.source.isRetry) {
            return command.read(queue, range.from, limits, taken);
        }
        return command.readAgain(
                queue,
                range.from,
                limits,
                (offset, message) ->
                        command.acceptsRetry(range.source.topic.name(), message)
                                && taken.accept(offset, message));
    }

    private void readRedeliveries(QueueIndex queue, Range range) {
        List<Long> offsets = new ArrayList<>();
        int messagesBefore = messages;
        boolean isForAnother = false;
        for (PopDelivery delivery : range.unsettled) {
            if (isFull()) {
                break;
            }
            popTimeMsMin = Math.max(popTimeMsMin, delivery.receipt().popTimeMs() + 1);
            if (!redeliver(queue, range, delivery, offsets)) {
                isForAnother = true;
                break;
            }
        }
        isBlocked |= isForAnother;
        if (isForAnother && messages == messagesBefore) {
            ranges.removeLast();
        } else {
            parts.add(new PopCodec.Part(range.key(), range.to, offsets));
        }
    }

    /** Returns false if the message is for another member. */
    private boolean redeliver(
            QueueIndex queue, Range range, PopDelivery delivery, List<Long> offsets) {
        MessageSink taken =
                (offset, message) -> {
                    if (range.isRepeat) {
                        addMessage(range.source, offset, delivery.attempts() - 1, message);
                        return repeated.add(delivery);
                    }
                    addMessage(range.source, offset, delivery.attempts(), message);
                    return offsets.add(offset);
                };
        long from = delivery.receipt().offset();
        return poll.command().readAgain(queue, from, limits(1), taken).nextOffset() != from;
    }

    private QueueIndex.Limits limits(int scannedMax) {
        PopCommand.Parameters parameters = poll.command().parameters();
        return new QueueIndex.Limits(
                parameters.messagesMax() - messages, parameters.bytesMax() - bytes, scannedMax);
    }

    private boolean isFull() {
        PopCommand.Parameters parameters = poll.command().parameters();
        return messages >= parameters.messagesMax() || bytes >= parameters.bytesMax();
    }

    private void addMessage(Source source, long offset, int attempts, ByteBuffer message) {
        messages++;
        bytes += message.remaining();
        PopCommand.Location location =
                new PopCommand.Location(source.topic, source.isRetry, source.queueId, offset);
        poll.command().addMessage(location, attempts, message);
    }
}
