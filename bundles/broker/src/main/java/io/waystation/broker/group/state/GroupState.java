package io.waystation.broker.group.state;

import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.DeadLetterMarks;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.JmsEntries;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RedeliveryMark;
import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.ResetEntries;
import io.waystation.broker.group.format.RetentionCheckpoint;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.StrategyBarrier;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The group's applied state, which is a function of the committed log. It is changed only on the
 * group's executor; topics, consumer groups and offsets may be read on any thread.
 */
public final class GroupState {
    /** The limit on the consumer offsets of a broker group. */
    public static final int OFFSETS_MAX = 1_000_000;

    private static final int KIND_MAX = 62;

    /**
     * The supported entry kinds whose number is higher than {@link EntryKind#HOLE}. All kinds up to
     * and including {@code HOLE} are supported too.
     */
    private static final Set<Integer> LATER_KINDS =
            Set.of(
                    EntryKind.POP_FILTER,
                    EntryKind.JMS_STATE,
                    EntryKind.JMS_PAYLOAD,
                    EntryKind.DELETION,
                    EntryKind.SITE,
                    EntryKind.SITE_SYNC,
                    EntryKind.RETENTION,
                    EntryKind.RECLAIM,
                    EntryKind.REMOVALS,
                    EntryKind.READERS,
                    EntryKind.REDELIVERY,
                    EntryKind.DEAD_LETTER_MARKS,
                    EntryKind.DATA_SETTINGS,
                    EntryKind.OFFSET_RESET);

    private final Map<String, TopicSettings> topics = new ConcurrentHashMap<>();
    private final Map<Integer, TopicSettings> topicsByNumber = new ConcurrentHashMap<>();
    private final Map<String, ConsumerGroupSettings> groups = new ConcurrentHashMap<>();
    private final Map<String, Map<Long, Long>> offsets = new ConcurrentHashMap<>();
    private final GroupsByTopic groupsByTopic = new GroupsByTopic();
    private final Map<QueueKey, String> locks = new ConcurrentHashMap<>();
    private final PopState pops = new PopState(this::putOffset);
    private final FilterState filters = new FilterState();
    private final DeletionState deletions = new DeletionState();
    private final ReaderState readers = new ReaderState();
    private final List<TopicSettings> topicsChanged = new ArrayList<>();
    private final List<TopicSettings> topicsDeleted = new ArrayList<>();
    private final PendingState pending;
    private int lastTopicNumber;
    private volatile long lastTimeMs;
    private volatile long settingsPosition;
    private volatile byte @Nullable [] dataSettings;
    private long trimPosition = -1;
    private @Nullable StrategyBarrier barrier;

    private int offsetCount;

    public GroupState(PendingState pending) {
        this.pending = pending;
    }

    /** Loads the previously applied state from the state table. */
    public void load(StateTable table) {
        StateKeys.scan(
                table,
                StateKeys.TOPIC,
                (key, value) -> {
                    TopicSettings topic = EntryCodec.topic(ByteBuffer.wrap(value));
                    putTopic(topic);
                });
        StateKeys.scan(
                table,
                StateKeys.GROUP,
                (key, value) -> {
                    ConsumerGroupSettings group = EntryCodec.group(ByteBuffer.wrap(value));
                    groups.put(group.name(), group);
                });
        StateKeys.scan(
                table,
                StateKeys.OFFSET,
                (key, value) -> {
                    QueueKey queue = StateKeys.queueKey(key);
                    offsetsOf(queue.group()).put(queue.queue(), StateKeys.number(value, 0));
                    offsetCount++;
                    groupsByTopic.count(queue, 1);
                });
        StateKeys.scan(
                table,
                StateKeys.LOCK,
                (key, value) ->
                        locks.put(
                                StateKeys.queueKey(key),
                                new String(value, StandardCharsets.UTF_8)));
        pops.load(table);
        filters.load(table);
        deletions.load(table);
        readers.load(table);
        byte[] number = table.get(StateKeys.LAST_TOPIC_NUMBER);
        lastTopicNumber = number == null ? 0 : (int) StateKeys.number(number, 0);
        dataSettings = table.get(StateKeys.DATA_SETTINGS);
        byte[] time = table.get(StateKeys.LAST_TIME);
        lastTimeMs = time == null ? 0 : StateKeys.number(time, 0);
        byte[] end = table.get(StateKeys.STRATEGY_BARRIER);
        if (end != null) {
            ByteBuffer in = ByteBuffer.wrap(end);
            barrier = EntryCodec.barrier(in.getLong(), in);
        }
    }

    public @Nullable TopicSettings topic(String name) {
        return topics.get(name);
    }

    /** Returns the topic with the given number, or null if there is none. */
    public @Nullable TopicSettings topic(int number) {
        return topicsByNumber.get(number);
    }

    public Collection<TopicSettings> topics() {
        return Collections.unmodifiableCollection(topics.values());
    }

    /** Returns the topics that exist or can be undeleted. */
    public Stream<TopicSettings> topicsWithUndeletable() {
        return Stream.concat(topics.values().stream(), deletions.topics().values().stream());
    }

    @Nullable ConsumerGroupSettings group(String name) {
        return groups.get(name);
    }

    public Collection<ConsumerGroupSettings> groups() {
        return Collections.unmodifiableCollection(groups.values());
    }

    public @Nullable Long offset(String group, long queue) {
        Map<Long, Long> groupOffsets = offsets.get(group);
        return groupOffsets == null ? null : groupOffsets.get(queue);
    }

    /** Returns a consumer group's offsets by queue identifier. */
    public Map<Long, Long> offsets(String group) {
        return Collections.unmodifiableMap(offsets.getOrDefault(group, Map.of()));
    }

    Collection<String> groupsWithOffsets() {
        return Collections.unmodifiableCollection(offsets.keySet());
    }

    /**
     * Returns, by topic number, the consumer groups that have an offset in a queue of the topic.
     * The result is a view that follows the state, and each set is sorted.
     */
    public Map<Integer, Set<String>> consumerGroupsByTopic() {
        return groupsByTopic.view();
    }

    @Nullable String lockOwner(QueueKey key) {
        return locks.get(key);
    }

    public Map<QueueKey, String> locks() {
        return Collections.unmodifiableMap(locks);
    }

    /** Returns whether a consumer group can be refused its first offset, and so stay unknown. */
    public boolean isAtOffsetLimit() {
        return offsetCount >= OFFSETS_MAX;
    }

    public int offsetCount() {
        return offsetCount;
    }

    public DeletionState deletions() {
        return deletions;
    }

    public ReaderState readers() {
        return readers;
    }

    public PopState pops() {
        return pops;
    }

    public FilterState filters() {
        return filters;
    }

    public int lastTopicNumber() {
        return lastTopicNumber;
    }

    /** Returns the encoded data settings, or null if the log has none. Thread-safe. */
    public byte @Nullable [] dataSettings() {
        return dataSettings;
    }

    public long lastTimeMs() {
        return lastTimeMs;
    }

    /**
     * Returns the end position of the last record that changed a topic or consumer group, or 0 if
     * none has been applied since startup.
     */
    long settingsPosition() {
        return settingsPosition;
    }

    /**
     * Returns the barrier of the most recent strategy change, or null if the strategy has never
     * changed.
     */
    public @Nullable StrategyBarrier barrier() {
        return barrier;
    }

    public List<TopicSettings> topicsChanged() {
        return topicsChanged;
    }

    public List<TopicSettings> topicsDeleted() {
        return topicsDeleted;
    }

    /**
     * Returns the position to which the last applied record trims the log, or -1 if it contains no
     * trim.
     */
    long trimPosition() {
        return trimPosition;
    }

    /**
     * Applies a committed record to the in-memory state, and adds the updates for the state table
     * to {@code changes}.
     *
     * @throws WaystationException ({@code FATAL}) if the record has an entry kind or version that
     *     this release does not support; the state is unchanged
     */
    void apply(BatchRecord record, StateChanges changes) {
        topicsChanged.clear();
        topicsDeleted.clear();
        trimPosition = -1;
        if (hasMoreThanMessages(record)) {
            refuseUnknownVersions(record);
            BatchRecord.Entries entries = record.entries();
            while (entries.next()) {
                applyEntry(entries, changes);
            }
            pending.finish(trimPosition, changes);
            if (record.contains(EntryKind.TOPIC) || record.contains(EntryKind.CONSUMER_GROUP)) {
                settingsPosition = record.endPosition();
            }
        }
        lastTimeMs = record.storeTimeMs();
        changes.put(StateKeys.LAST_TIME, StateKeys.number(lastTimeMs));
    }

    private void applyEntry(BatchRecord.Entries entry, StateChanges changes) {
        switch (entry.kind()) {
            case EntryKind.TOPIC -> applyTopic(entry.body(), changes);
            case EntryKind.CONSUMER_GROUP -> applyGroup(entry.body(), changes);
            case EntryKind.DELETION -> deletions.apply(entry.body(), changes);
            case EntryKind.CONSUMER_OFFSETS -> applyOffsets(entry.body(), changes);
            case EntryKind.OFFSET_RESET -> ResetEntries.apply(entry.body(), changes);
            case EntryKind.REDELIVERY -> RedeliveryMark.apply(entry.body(), changes);
            case EntryKind.DEAD_LETTER_MARKS -> DeadLetterMarks.apply(entry.body(), changes);
            case EntryKind.QUEUE_LOCK -> applyLock(entry.body(), changes);
            case EntryKind.POP_DELIVERY,
                    EntryKind.POP_SETTLED,
                    EntryKind.POP_INVISIBLE,
                    EntryKind.REQUEST_MODE ->
                    pops.apply(entry.kind(), entry.body(), changes);
            case EntryKind.POP_FILTER -> filters.apply(entry.body(), changes);
            case EntryKind.TIMER,
                    EntryKind.TIMER_END,
                    EntryKind.HALF,
                    EntryKind.HALF_CHECK,
                    EntryKind.HALF_END ->
                    pending.apply(entry, changes);
            case EntryKind.JMS_STATE -> JmsEntries.apply(entry.body(), changes);
            case EntryKind.REMOVALS -> Removal.apply(entry.body(), changes);
            case EntryKind.READERS -> readers.apply(entry.body(), changes);
            case EntryKind.TRIM -> trimPosition = entry.body().getLong();
            case EntryKind.RETENTION -> RetentionCheckpoint.apply(entry.body(), changes);
            case EntryKind.DATA_SETTINGS -> applySettings(EntryCodec.bytes(entry.body()), changes);
            case EntryKind.STRATEGY -> applyStrategy(entry, changes);
            default -> {
                // Messages and offset gaps are applied by the store.
            }
        }
    }

    private void applyTopic(ByteBuffer body, StateChanges changes) {
        byte[] value = EntryCodec.bytes(body);
        boolean isDeleted = EntryCodec.isDeleted(body);
        TopicSettings topic = EntryCodec.topic(body);
        byte[] key = StateKeys.named(StateKeys.TOPIC, topic.name());
        if (isDeleted) {
            topics.remove(topic.name());
            topicsByNumber.remove(topic.number());
            filters.removeIf(filter -> filter.topic() == topic.number(), changes);
            changes.delete(key);
            topicsDeleted.add(topic);
            return;
        }
        putTopic(topic);
        changes.put(key, value);
        topicsChanged.add(topic);
        if (topic.number() > lastTopicNumber) {
            lastTopicNumber = topic.number();
            changes.put(StateKeys.LAST_TOPIC_NUMBER, StateKeys.number(lastTopicNumber));
        }
    }

    private void putTopic(TopicSettings topic) {
        TopicSettings replaced = topics.put(topic.name(), topic);
        if (replaced != null && replaced.number() != topic.number()) {
            // An undeleted topic has taken its name back.
            topicsByNumber.remove(replaced.number());
        }
        topicsByNumber.put(topic.number(), topic);
    }

    private void applyGroup(ByteBuffer body, StateChanges changes) {
        byte[] value = EntryCodec.bytes(body);
        boolean isDeleted = EntryCodec.isDeleted(body);
        ConsumerGroupSettings group = EntryCodec.group(body);
        byte[] key = StateKeys.named(StateKeys.GROUP, group.name());
        if (isDeleted) {
            groups.remove(group.name());
            changes.delete(key);
            pops.groupDeleted(group.name(), changes);
            filters.removeIf(filter -> filter.group().equals(group.name()), changes);
        } else {
            groups.put(group.name(), group);
            changes.put(key, value);
        }
    }

    private void applyOffsets(ByteBuffer body, StateChanges changes) {
        while (body.hasRemaining()) {
            String group = EntryCodec.text(body);
            for (int n = body.getInt(); n > 0; n--) {
                QueueKey key = new QueueKey(group, body.getLong());
                pops.reset(key, changes);
                putOffset(key, body.getLong(), changes);
            }
        }
    }

    private void putOffset(QueueKey key, long offset, StateChanges changes) {
        byte[] stateKey = StateKeys.queue(StateKeys.OFFSET, key.group(), key.queue());
        if (stateKey.length > StateChanges.KEY_BYTES_MAX) {
            // Earlier releases could write an offset to the log even if its key was too long for
            // the store. Such an offset commit was never acknowledged, so it is safe to skip.
            return;
        }
        Map<Long, Long> groupOffsets = offsetsOf(key.group());
        int sizeBefore = groupOffsets.size();
        if (offset < 0) {
            groupOffsets.remove(key.queue());
            changes.delete(stateKey);
        } else if (!Objects.equals(groupOffsets.put(key.queue(), offset), offset)) {
            changes.put(stateKey, StateKeys.number(offset));
        }
        int change = groupOffsets.size() - sizeBefore;
        if (change != 0) {
            offsetCount += change;
            groupsByTopic.count(key, change);
        }
        if (groupOffsets.isEmpty()) {
            offsets.remove(key.group());
        }
    }

    private void applySettings(byte[] body, StateChanges changes) {
        dataSettings = body;
        changes.put(StateKeys.DATA_SETTINGS, body);
    }

    private void applyLock(ByteBuffer body, StateChanges changes) {
        String group = EntryCodec.text(body);
        String owner = EntryCodec.text(body);
        for (int n = body.getInt(); n > 0; n--) {
            QueueKey key = new QueueKey(group, body.getLong());
            byte[] stateKey = StateKeys.queue(StateKeys.LOCK, group, key.queue());
            if (owner.isEmpty()) {
                locks.remove(key);
                changes.delete(stateKey);
            } else {
                locks.put(key, owner);
                changes.put(stateKey, owner.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private void applyStrategy(BatchRecord.Entries entry, StateChanges changes) {
        ByteBuffer body = entry.body();
        byte[] value =
                ByteBuffer.allocate(Long.BYTES + body.remaining())
                        .putLong(entry.position())
                        .put(body.duplicate())
                        .array();
        barrier = EntryCodec.barrier(entry.position(), body);
        changes.put(StateKeys.STRATEGY_BARRIER, value);
    }

    private Map<Long, Long> offsetsOf(String group) {
        return offsets.computeIfAbsent(group, name -> new ConcurrentHashMap<>());
    }

    private static boolean hasMoreThanMessages(BatchRecord record) {
        boolean hasMore = false;
        for (int kind = 1; kind <= KIND_MAX; kind++) {
            if (kind == EntryKind.MESSAGE || !record.contains(kind)) {
                continue;
            }
            if (kind > EntryKind.HOLE && !LATER_KINDS.contains(kind)) {
                throw unknown(record, "entries of kind " + kind);
            }
            hasMore = true;
        }
        return hasMore;
    }

    private static void refuseUnknownVersions(BatchRecord record) {
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            if (entries.version() != EntryCodec.VERSION) {
                throw unknown(
                        record,
                        "an entry of kind " + entries.kind() + ", version " + entries.version());
            }
        }
    }

    private static WaystationException unknown(BatchRecord record, String what) {
        return new WaystationException(
                Category.FATAL,
                "The "
                        + record
                        + " holds "
                        + what
                        + ", which this version does not know: install a newer one");
    }
}
