package io.waystation.simulation.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.pending.ScheduledMessages;
import io.waystation.broker.group.readers.AnnouncedReaders;
import io.waystation.broker.group.retention.TrimHold;
import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.simulation.retention.Model.Message;
import io.waystation.simulation.retention.Model.Queue;
import io.waystation.simulation.retention.Model.Topic;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.log.MessageEntry;
import io.waystation.wire.message.StoredMessage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The master of one broker group on a disk of its own, and the comparison with the model. */
final class ModelledBroker {
    static final long DISK_BYTES = 2_000_000;
    static final int QUEUES_MAX = 3;
    static final int ID_CHARS = 6;

    final int number;
    GroupFixture group;
    boolean isUp;
    boolean isRemoved;
    long upSinceMs;

    /** What this broker's node has heard since its start. */
    AnnouncedReaders announced;

    /** The space that other files take on the master's disk, and on that of a required slave. */
    long foreignBytes;

    long slaveForeignBytes;

    private final Model model;
    private final World world;
    private final Map<String, Long> removed = new HashMap<>();
    private final Map<String, Long> removedUnread = new HashMap<>();
    private long observedMs;
    private long observedBytes;

    ModelledBroker(int number, World world) {
        this.number = number;
        this.world = world;
        model = world.model;
        observedMs = model.nowMs;
        start(new MemoryGroupStore());
    }

    GroupName name() {
        return new GroupName("broker-" + number);
    }

    void stop() {
        group.engine.replication().detach();
        group.executor.run();
        isUp = false;
    }

    /** Continues with a master that has only the log. */
    void restart() {
        start(group.store.withLogOnly());
        world.running().forEach(each -> each.group.engine.readers().repeat());
        world.endWaits();
    }

    private void start(MemoryGroupStore store) {
        GroupSetup.Retention limits =
                model.hasGroupAge
                        ? new GroupSetup.Retention(
                                Model.GROUP_AGE_MS, 0, GroupSetup.Retention.CONSUMED_ONLY)
                        : DataRules.DEFAULT.retention();
        group = new GroupFixture(name().value(), store, true, limits);
        group.environment.setWallMs(world.wallMs());
        announced = new AnnouncedReaders(group.environment);
        holdForLinks(group.engine.trimHolds());
        group.started().engine.readers().connect(announced, world.peersOf(this));
        isUp = true;
        upSinceMs = model.nowMs;
        measureDisks();
    }

    /** Registers the holds with which JMS protects what its links have not imported. */
    private void holdForLinks(TrimHolds holds) {
        holds.setTrackedTopics(this::isLinked);
        holds.setTrackedOffsets((topic, queue) ->
                isLinked(topic)
                        ? model.topics
                                .get(topic)
                                .imported
                                .getOrDefault(new Queue(number, queue.intValue()), 0L)
                        : Long.MAX_VALUE);
        holds.put(
                "JMS links",
                (wanted, _) ->
                        model.present(number).stream()
                                .filter(model::awaitsImport)
                                .mapToLong(message -> message.position)
                                .reduce(wanted, Math::min),
                EnumSet.of(TrimHold.Step.TRIM));
    }

    private boolean isLinked(String topic) {
        return model.topics.containsKey(topic) && model.topics.get(topic).isLinked(number);
    }

    /** Creates a topic here unless it exists. */
    void create(Topic topic) {
        if (group.engine.view().topic(topic.name) == null) {
            group.engine
                    .topics()
                    .putTopic(
                            new TopicSettings(topic.name, 0, 1, 1, 6, 0, false),
                            group.topicReply());
            group.executor.run();
        }
        findArrivals(topic);
    }

    /** Returns whether a topic has waited so long for a silent group that this broker must know. */
    boolean hasLongWaited(Topic topic) {
        return topic.waitsIn(number)
                && model.nowMs - Math.max(upSinceMs, topic.createdMs.get(number))
                        >= Model.SILENCE_MS;
    }

    /** Checks that an alarm names each topic that waits for a silent group, and no other. */
    void checkWaiting(Topic topic) {
        boolean isAlarmed =
                group.engine.alarms().list().stream()
                        .anyMatch(alarm ->
                                alarm.kind().equals("READERS_UNKNOWN")
                                        && alarm.subject().equals(topic.name));
        boolean canWait = !topic.isDeleted && !topic.name.equals(World.RETRIES);
        assertTrue(
                isAlarmed ? canWait && topic.waitsIn(number) : !canWait || !hasLongWaited(topic),
                () -> topic.name + " waits for " + topic.awaited + ", alarm: " + isAlarmed);
    }

    long usedBytes() {
        return Math.max(foreignBytes, slaveForeignBytes) + storedBytes();
    }

    private long storedBytes() {
        return model.present(number).stream().mapToLong(each -> each.bytes).sum();
    }

    void measureDisks() {
        long free = DISK_BYTES - storedBytes();
        group.disk(new DiskUsage(DISK_BYTES, Math.max(0, free - foreignBytes)));
        DiskUsage slave = new DiskUsage(DISK_BYTES, Math.max(0, free - slaveForeignBytes));
        group.engine.retention().reportRequiredDisks(Map.of(new NodeId("slave"), slave));
        group.executor.run();
    }

    /** Checks that whatever has left had a reason, and returns how many messages have left. */
    int observe() {
        model.topics.values().forEach(this::findArrivals);
        model.present(number).stream()
                .map(each -> each.topic)
                .distinct()
                .forEach(this::findArrivals);
        Set<Integer> scheduled = scheduledIds();
        List<Message> missing =
                model.present(number).stream()
                        .filter(each ->
                                each.queue == null ? !scheduled.contains(each.id) : !isQueued(each))
                        .toList();
        // A flood fills the other half of the disk within the time that retention looks ahead.
        boolean isFilling = Math.max(usedBytes(), observedBytes) > DISK_BYTES * 2 / 5;
        for (Message message : missing) {
            assertTrue(
                    model.mayLeave(message, isFilling),
                    () -> message + " was deleted without a reason");
            removed.merge(message.topic.name, 1L, Long::sum);
            if (message.queue != null && !message.topic.isDeleted && model.isOwed(message)) {
                removedUnread.merge(message.topic.name, 1L, Long::sum);
            }
        }
        missing.forEach(message -> message.isGone = true);
        observedMs = model.nowMs;
        observedBytes = usedBytes();
        measureDisks();
        return missing.size();
    }

    /** Checks that the broker's records account for exactly the messages that have left. */
    void checkRecords(String topic) {
        RemovalLog.Listing listing =
                group.result(reply -> group.engine.removals().list(topic, reply));
        List<Removal> records = listing.removals();
        assertEquals(
                removed.getOrDefault(topic, 0L),
                records.stream().mapToLong(Removal::messages).sum(),
                () -> topic + ": " + records);
        // The broker may know of a reader earlier than the model requires.
        assertTrue(
                records.stream().mapToLong(Removal::unread).sum()
                        >= removedUnread.getOrDefault(topic, 0L),
                () -> "unread messages of " + topic + " were recorded as read: " + records);
    }

    private boolean isQueued(Message message) {
        long queue = MessageEntry.queue(message.topic.numbers.get(number), message.queue.id());
        return group.engine.view().isLiveOrUndeletable(queue)
                && message.offset >= group.store.queue(queue).minOffset();
    }

    private void findArrivals(Topic topic) {
        TopicSettings settings = group.engine.view().topic(topic.name);
        if (settings != null && !topic.isDeleted && !topic.numbers.containsKey(number)) {
            topic.numbers.put(number, settings.number());
            topic.createdMs.put(number, model.nowMs);
            topic.awaited.put(number, world.silent());
        }
        for (int id = 0; id < QUEUES_MAX && topic.numbers.containsKey(number); id++) {
            Queue queue = new Queue(number, id);
            QueueIndex index = group.store.queue(MessageEntry.queue(topic.numbers.get(number), id));
            index.read(
                    topic.ends.getOrDefault(queue, 0L),
                    new QueueIndex.Limits(1_000, Integer.MAX_VALUE, 1_000),
                    _ -> true,
                    (offset, stored) -> {
                        Message message = model.messages.get(idOf(stored));
                        message.topic = topic;
                        message.queue = queue;
                        message.offset = offset;
                        message.position =
                                new StoredMessage()
                                        .wrap(stored, stored.position())
                                        .physicalOffset();
                        message.bytes = stored.remaining();
                        message.storedAfterMs = observedMs;
                        message.observedMs = model.nowMs;
                        return true;
                    });
            topic.ends.put(queue, index.nextOffset());
        }
    }

    private Set<Integer> scheduledIds() {
        Set<Integer> ids = new HashSet<>();
        model.present(number).stream()
                .filter(each -> each.queue == null)
                .map(each -> each.topic.name)
                .distinct()
                .forEach(topic ->
                        scheduled(topic, null)
                                .items()
                                .forEach(item -> ids.add(idOf(item.message()))));
        return ids;
    }

    ScheduledMessages.Page scheduled(String topic, String discardedBy) {
        return group.result(reply ->
                group.engine.scheduled().step(topic, 0, Long.MAX_VALUE, discardedBy, reply));
    }

    private static int idOf(ByteBuffer stored) {
        ByteBuffer body = new StoredMessage().wrap(stored, stored.position()).body();
        return Integer.parseInt(
                StandardCharsets.UTF_8.decode(body.slice(body.position(), ID_CHARS)).toString());
    }
}
