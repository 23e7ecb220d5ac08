package io.waystation.broker.group.storage;

import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.TopicPolicies;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.RetentionService;
import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.PendingBytes;
import io.waystation.broker.group.state.StoredQueues;
import io.waystation.internal.status.Holding;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.SerialExecutor;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures topics, and finds who holds their messages. A topic's size includes its scheduled and
 * half messages, and the unread retries and dead letters that came from it. What it keeps only for
 * an undelete is a holding of its own. Confined to the group's executor.
 */
public final class TopicMeter {
    /** The holder of consumed messages that a topic policy has promised to keep. */
    static final String POLICY = "policy";

    /** The holder of a topic's retries and dead letters. */
    static final String RETRIES = "retries";

    /** The holder of scheduled and half messages. */
    static final String PENDING = "pending";

    /** The prefix of a holder that is a consumer group. */
    static final String GROUP = "group:";

    /** The holder of messages that have no known reader. */
    static final String NO_CONSUMER = "no-consumer";

    /** The kind of the holding for the messages that a topic keeps beyond its limits. */
    private static final String UNDELETE_HOLD = Holding.DELETED + "hold";

    private final GroupState state;
    private final GroupStore store;
    private final StoredQueues queues;
    private final PendingBytes pending;
    private final RetryOrigins origins;
    private final Supplier<RetentionService> retention;
    private final SerialExecutor executor;

    /** The bytes of retries and dead letters by their origin, as of the last survey. */
    private Map<String, Long> retries = Map.of();

    public TopicMeter(
            GroupState state,
            GroupStore store,
            PendingBytes pending,
            Supplier<RetentionService> retention,
            SerialExecutor executor) {
        this.state = state;
        this.store = store;
        this.queues = new StoredQueues(state, store);
        this.pending = pending;
        this.origins = new RetryOrigins(state, store);
        this.retention = retention;
        this.executor = executor;
    }

    /** Returns the size that counts against a topic's quota, or a lower bound. */
    long bytes(TopicSettings topic) {
        pending.startCounting(executor);
        return holding(topic, Set.of(), 0).bytes();
    }

    /** Measures one topic without its holders; only its pending messages if it does not exist. */
    TopicUse use(String name, DataRules rules) {
        pending.startCounting(executor);
        TopicSettings topic = state.topic(name);
        long quotaBytes = rules.policies().quotaBytes(name);
        return new TopicUse(
                topic == null ? null : holding(topic, Set.of(), quotaBytes),
                pending.of(name),
                pending.isMeasured(),
                topic == null ? 0 : unimported(topic),
                rules);
    }

    private long unimported(TopicSettings topic) {
        long messages = 0;
        for (int id : queues.ids(topic)) {
            QueueIndex queue = store.queue(topic.queue(id));
            long needed = retention.get().holds().firstNeededOffset(topic.name(), topic.queue(id));
            messages +=
                    queue.nextOffset() - Math.clamp(needed, queue.minOffset(), queue.nextOffset());
        }
        return messages;
    }

    /** Returns a function like {@link #bytes}, whose figures for retries are current. */
    public Function<TopicSettings, Long> currentBytes() {
        attributeRetries(state.consumerGroupsByTopic());
        return this::bytes;
    }

    private void attributeRetries(Map<Integer, Set<String>> groups) {
        pending.startCounting(executor);
        retries =
                origins.attribute(topic ->
                        holding(topic, groups.getOrDefault(topic.number(), Set.of()), 0)
                                .heldBytes());
    }

    /** Returns the size of the log, which no holding exceeds. */
    long logBytes() {
        return store.appliedPosition() - store.trimmedPosition();
    }

    /** Returns whether a topic would still have a reader without one of its consumer groups. */
    boolean hasSeveralReaders(String name) {
        TopicSettings topic = state.topic(name);
        return topic != null
                && (retention.get().holds().isTracked(name)
                        || state.consumerGroupsByTopic()
                                        .getOrDefault(topic.number(), Set.of())
                                        .size()
                                > 1);
    }

    /** Returns a stream that measures each topic when it is reached. */
    Stream<Holding> holdings(TopicPolicies policies) {
        Map<Integer, Set<String>> groups = state.consumerGroupsByTopic();
        attributeRetries(groups);
        List<TopicSettings> topics = List.copyOf(state.topics());
        Stream<Holding> existing =
                topics.stream()
                        .map(topic ->
                                holding(
                                        topic,
                                        groups.getOrDefault(topic.number(), Set.of()),
                                        policies.quotaBytes(topic.name())));
        Stream<Holding> forUndelete =
                state.deletions().all().isEmpty()
                        ? Stream.empty()
                        : topics.stream().map(this::undeleteHold);
        return Stream.concat(Stream.concat(existing, forUndelete), deleted());
    }

    /** Returns the topics of a survey, and the empty topics, which a survey omits. */
    List<Holding> ofEveryTopic(List<Holding> surveyed) {
        Map<String, Holding> byName = new HashMap<>();
        for (TopicSettings topic : state.topics()) {
            byName.put(
                    topic.name(),
                    new Holding(Holding.TOPIC, topic.name(), 0, 0, "", 0, true, false));
        }
        surveyed.stream()
                .filter(each -> each.kind().equals(Holding.TOPIC))
                .forEach(each -> byName.replace(each.name(), each));
        return List.copyOf(byName.values());
    }

    /** Returns the deleted topics, including those of which only pending messages are left. */
    private Stream<Holding> deleted() {
        Map<String, List<TopicSettings>> byName = new HashMap<>();
        pending.topics().stream()
                .filter(name -> state.topic(name) == null)
                .forEach(name -> byName.put(name, List.of()));
        byName.putAll(
                state.deletions().topics().values().stream()
                        .collect(Collectors.groupingBy(TopicSettings::name)));
        return byName.entrySet().stream().map(each -> deleted(each.getKey(), each.getValue()));
    }

    private Holding deleted(String name, List<TopicSettings> incarnations) {
        // A successor gets the pending messages, and so they count for it.
        long waiting = state.topic(name) == null ? pending.of(name).bytes() : 0;
        return unlessDamaged(
                Holding.DELETED + Holding.TOPIC,
                name,
                0,
                () ->
                        new Holding(
                                Holding.DELETED + Holding.TOPIC,
                                name,
                                waiting + incarnations.stream().mapToLong(this::storedBytes).sum(),
                                waiting,
                                waiting == 0 ? "" : PENDING,
                                0,
                                pending.isMeasured()
                                        && incarnations.stream().allMatch(this::isMeasured),
                                false));
    }

    private Holding undeleteHold(TopicSettings topic) {
        return unlessDamaged(
                UNDELETE_HOLD,
                topic.name(),
                0,
                () ->
                        new Holding(
                                UNDELETE_HOLD,
                                topic.name(),
                                Math.max(0, storedBytes(topic) - ownBytes(topic)),
                                0,
                                "",
                                0,
                                true,
                                false));
    }

    private Holding holding(TopicSettings topic, Set<String> groups, long quotaBytes) {
        return unlessDamaged(
                Holding.TOPIC, topic.name(), quotaBytes, () -> measure(topic, groups, quotaBytes));
    }

    private static Holding unlessDamaged(
            String kind, String name, long quotaBytes, Supplier<Holding> measurement) {
        try {
            return measurement.get();
        } catch (WaystationException damaged) {
            if (damaged.category() != WaystationException.Category.ERROR) {
                throw damaged;
            }
            // The store reports the damage. It must not hide the other topics, or stop sends.
            return new Holding(kind, name, 0, 0, "", quotaBytes, false, false);
        }
    }

    private Holding measure(TopicSettings topic, Set<String> groups, long quotaBytes) {
        // The store counts concurrently, so this must be known before the sizes are read.
        boolean isMeasured = isMeasured(topic) && pending.isMeasured();
        long queued = ownBytes(topic);
        long waiting = pending.of(topic.name()).bytes();
        long derived =
                RetryOrigins.isDerived(topic.name()) ? 0 : retries.getOrDefault(topic.name(), 0L);
        Map<String, Long> byHolder = new TreeMap<>(Map.of(PENDING, waiting, RETRIES, derived));
        long unread = addUnread(topic, groups, byHolder);
        long promised = retention.get().isPromised(topic.name()) ? Math.max(0, queued - unread) : 0;
        byHolder.put(POLICY, promised);
        long held = waiting + derived + unread + promised;
        return new Holding(
                Holding.TOPIC,
                topic.name(),
                queued + waiting + derived,
                held,
                held == 0
                        ? ""
                        : Collections.max(byHolder.entrySet(), Map.Entry.comparingByValue())
                                .getKey(),
                quotaBytes,
                isMeasured,
                false);
    }

    private boolean isMeasured(TopicSettings topic) {
        return IntStream.of(queues.ids(topic))
                .allMatch(id -> store.queue(topic.queue(id)).isMeasured());
    }

    private long storedBytes(TopicSettings topic) {
        return queues.bytes(topic) + queues.purgedBytes(topic);
    }

    /** Returns the size of a topic's queues, without what is kept only for an undelete. */
    private long ownBytes(TopicSettings topic) {
        return IntStream.of(queues.ids(topic))
                .mapToLong(topic::queue)
                .map(queue ->
                        store.queue(queue).bytesFrom(retention.get().firstWithinLimits(queue)))
                .sum();
    }

    /** Adds what each reader has not read, and returns the size of all unread messages. */
    private long addUnread(TopicSettings topic, Set<String> groups, Map<String, Long> byHolder) {
        long total = 0;
        for (int id : queues.ids(topic)) {
            QueueIndex queue = store.queue(topic.queue(id));
            long most = 0;
            for (Map.Entry<String, Long> reader : readers(topic, id, groups).entrySet()) {
                long unread = queue.bytesFrom(reader.getValue());
                byHolder.merge(reader.getKey(), unread, Long::sum);
                most = Math.max(most, unread);
            }
            total += most;
        }
        return total;
    }

    /** Returns the offset from which each holder needs a queue. */
    private Map<String, Long> readers(TopicSettings topic, int id, Set<String> groups) {
        TrimHolds holds = retention.get().holds();
        Map<String, Long> offsets = new HashMap<>();
        groups.forEach(group -> offsets.put(GROUP + group, queues.unreadFrom(group, topic, id)));
        if (!state.readers().awaitedBy(topic).isEmpty()) {
            offsets.put(NO_CONSUMER, 0L);
        }
        if (holds.isTracked(topic.name())) {
            offsets.put("link", holds.firstNeededOffset(topic.name(), topic.queue(id)));
        } else if (groups.isEmpty() && !topic.name().equals(Names.TRACE_TOPIC)) {
            offsets.put(NO_CONSUMER, 0L);
        }
        return offsets;
    }
}
