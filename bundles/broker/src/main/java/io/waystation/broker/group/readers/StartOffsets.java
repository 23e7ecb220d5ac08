package io.waystation.broker.group.readers;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.Newcomers;
import io.waystation.broker.group.metadata.OffsetWriter;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.StoredQueues;
import io.waystation.internal.store.QueueIndex;

import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Decides where a consumer group starts in a queue in which it has no offset, for every protocol
 * (docs/design/storage.md#readers). A reader of the topic starts where lag and retention
 * {@linkplain StoredQueues#unreadFrom count from}. Any other group chooses, and its choice is
 * recorded as an offset. So does a new reader, but it cannot skip messages that followed its start
 * elsewhere. Thread-safe, except where noted.
 */
public final class StartOffsets implements GroupFeature {
    /** The answer that leaves the start to the client. */
    public static final long CLIENTS_CHOICE = -1;

    private static final int TICKS_PER_EXPIRY = 10;

    private final GroupView view;
    private final OffsetWriter offsets;
    private final Newcomers newcomers;
    private final ReaderSync readers;
    private final CommandDispatcher dispatcher;
    private int ticks;

    public StartOffsets(
            GroupView view,
            OffsetWriter offsets,
            ReaderSync readers,
            CommandDispatcher dispatcher) {
        this.view = view;
        this.offsets = offsets;
        this.newcomers = offsets.newcomers();
        this.readers = readers;
        this.dispatcher = dispatcher;
    }

    /**
     * Returns the offset at which a consumer that pulls is to start, or {@link #CLIENTS_CHOICE}.
     * May read from disk.
     *
     * @param startsAtFirst selects the queues that even a new group reads from their first message
     */
    public long ask(
            String group, TopicSettings topic, int id, Predicate<QueueIndex> startsAtFirst) {
        long committed = view.offset(group, topic.queue(id));
        if (committed >= 0) {
            return committed;
        }
        QueueIndex queue = view.queue(topic, id);
        boolean isReader = view.queues().isReader(group, topic);
        if (!isReader && Names.isLegalGroup(group)) {
            newcomers.arrived(group, topic, view.appliedPosition());
        }
        long arrival = newcomers.arrivalPosition(group, topic);
        boolean mayChoose =
                (!isReader || hasHistory(queue, arrival))
                        && !isReadFromFirst(topic, queue, startsAtFirst);
        long latestStart =
                Math.min(
                        isReader && mayChoose ? queue.offsetFrom(arrival) : Long.MAX_VALUE,
                        firstSinceStartElsewhere(group, topic, queue));
        newcomers.answered(group, topic.queue(id), mayChoose, latestStart);
        return mayChoose ? CLIENTS_CHOICE : view.queues().firstUnread(group, topic, id);
    }

    /**
     * Keeps a client that was just left to choose from skipping what was sent after an operator had
     * created its group. May read from disk.
     */
    public void limitToCreation(String group, TopicSettings topic, int id) {
        newcomers.limit(group, topic.queue(id), firstSinceCreation(group, view.queue(topic, id)));
    }

    /**
     * Returns {@code Long.MAX_VALUE} for a group that no operator has created. May read from disk.
     */
    public long firstSinceCreation(String group, QueueIndex queue) {
        ConsumerGroupSettings settings = view.group(group);
        return settings == null || settings.createdAtMs() == 0
                ? Long.MAX_VALUE
                : queue.offsetAt(settings.createdAtMs());
    }

    /**
     * Records a pull's offset as the group's start, if the client was left to choose one.
     *
     * @return the offset from which the client is to pull. It is an earlier one if the choice would
     *     skip messages that were sent after the group had been created, or had become a reader
     */
    public long pulled(String group, TopicSettings topic, int id, long offset) {
        long chosen = Math.min(offset, view.queue(topic, id).nextOffset());
        long start = newcomers.pulled(group, topic.queue(id), chosen);
        if (start < 0) {
            return offset;
        }
        dispatcher.post(() -> offsets.recordStarts(group, topic), _ -> {});
        return start < chosen ? start : offset;
    }

    /**
     * Makes a group start at a time in every queue at once, unless it reads the topic already. Call
     * it on the group's executor, in a command.
     *
     * @param timeMs the store time of the first message to read; the maximum for the end
     * @param startsAtFirst selects the queues that it reads from their first message instead
     */
    public void startAt(
            String group, TopicSettings topic, long timeMs, Predicate<QueueIndex> startsAtFirst) {
        offsets.start(
                group,
                topic,
                id -> {
                    QueueIndex queue = view.queue(topic, id);
                    if (isReadFromFirst(topic, queue, startsAtFirst)) {
                        return queue.minOffset();
                    }
                    return Math.min(
                            timeMs == Long.MAX_VALUE ? queue.nextOffset() : queue.offsetAt(timeMs),
                            firstSinceStartElsewhere(group, topic, queue));
                });
    }

    /** Returns {@code Long.MAX_VALUE} for a group that reads the topic in no other broker group. */
    private long firstSinceStartElsewhere(String group, TopicSettings topic, QueueIndex queue) {
        OptionalLong sinceMs = newcomers.readerSinceMs(group, topic);
        return sinceMs.isPresent() ? queue.offsetAt(sinceMs.getAsLong()) : Long.MAX_VALUE;
    }

    /** While a broker group is silent, any consumer group may be one of its readers. */
    private boolean isReadFromFirst(
            TopicSettings topic, QueueIndex queue, Predicate<QueueIndex> startsAtFirst) {
        return readers.awaitsSilentGroup(topic) || startsAtFirst.test(queue);
    }

    /**
     * Returns whether a queue has messages from before a newcomer's arrival. A member that asks
     * just after another one has committed would otherwise receive all of them.
     */
    private static boolean hasHistory(QueueIndex queue, long arrivalPosition) {
        return queue.minOffset() < queue.nextOffset()
                && queue.positionFrom(queue.minOffset()) < arrivalPosition;
    }

    @Override
    public void start() {
        // What this replica noted as a slave is incomplete.
        newcomers.clear();
    }

    @Override
    public void stop(Refusal refusal) {
        newcomers.clear();
    }

    @Override
    public void tick() {
        if (++ticks % TICKS_PER_EXPIRY == 0) {
            newcomers.expire();
        }
    }
}
