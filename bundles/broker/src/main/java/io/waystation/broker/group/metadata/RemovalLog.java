package io.waystation.broker.group.metadata;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/**
 * Keeps the {@linkplain Removal records} of why messages left each topic. A record is dropped 30
 * days after its latest removal. Confined to the group's executor, except for {@link #list}.
 */
public final class RemovalLog implements GroupFeature {
    /** The most records of one topic that {@link #list} returns. */
    public static final int LISTED_MAX = 1_000;

    /** How long a {@link Loss} is kept after its latest removal. */
    public static final long LOSS_KEPT_MS = TimeUnit.HOURS.toMillis(1);

    /**
     * The topic of the records that hold losses, which no real topic can have. Their origin is the
     * topic and the consumer group.
     */
    private static final String LOSSES = " unread";

    /** The topic of the records that hold alarms. Their origin has the alarm's texts, in lines. */
    private static final String ALARMS = " alarms";

    private static final long KEPT_MS = TimeUnit.DAYS.toMillis(30);
    private static final int RECORDS_PER_ENTRY_MAX = 2_000;
    private static final int TICKS_PER_SWEEP = 60;

    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final Supplier<OptionalLong> trustedWallMs;
    private final CommandDispatcher dispatcher;
    private final Map<Removal.Key, Removal> unapplied = new HashMap<>();
    private long unappliedEnd;
    private Removal.@Nullable Key sweepFrom;
    private int ticks;

    /** The messages that one operation removes from a topic for one reason. */
    public record Count(Removal.Key key, long messages, long unread) {}

    /** The unread messages that one consumer group has lost in one topic for one reason. */
    public record Loss(String topic, String consumerGroup, RemovalCause cause, long messages) {
        /** Returns the count that records this loss. */
        public Count count() {
            return new Count(
                    new Removal.Key(LOSSES, cause, topic + " " + consumerGroup),
                    messages,
                    messages);
        }
    }

    /** An alarm about a loss outside any topic, with the time of the latest loss in epoch ms. */
    public record StoredAlarm(ReplicaAlarm alarm, long lastMs) {}

    /**
     * A topic's records.
     *
     * @param omitted the number of older records beyond {@link #LISTED_MAX}
     */
    public record Listing(List<Removal> removals, int omitted) {}

    /**
     * Creates the log.
     *
     * @param trustedWallMs returns the time, or nothing after a jump, which must expire no record
     */
    public RemovalLog(
            GroupStore store,
            BatchPipeline pipeline,
            Supplier<OptionalLong> trustedWallMs,
            CommandDispatcher dispatcher) {
        this.store = store;
        this.pipeline = pipeline;
        this.trustedWallMs = trustedWallMs;
        this.dispatcher = dispatcher;
    }

    /**
     * Replies with a topic's latest records, in no order. Thread-safe; a replica that is not master
     * refuses it.
     */
    public void list(String topic, Reply<Listing> reply) {
        dispatcher.post(
                () -> {
                    Queue<Removal> latest =
                            new PriorityQueue<>(Comparator.comparingLong(Removal::lastMs));
                    int[] omitted = {0};
                    Removal.scanTopic(
                            store.state(),
                            topic,
                            each -> {
                                if (isInternal(each)) {
                                    return false;
                                }
                                latest.add(each);
                                if (latest.size() > LISTED_MAX) {
                                    latest.remove();
                                    omitted[0]++;
                                }
                                return true;
                            });
                    reply.done(new Listing(List.copyOf(latest), omitted[0]));
                },
                reply);
    }

    /**
     * Records removals. The caller writes the entry that removes the messages next, and it gets
     * into the same batch, so that a failover keeps both or neither.
     *
     * @param counts with distinct keys
     * @param followingBytes the length of that entry
     */
    public void add(List<Count> counts, int followingBytes) {
        counts.stream()
                .gather(Gatherers.windowFixed(RECORDS_PER_ENTRY_MAX))
                .forEach(part -> addPart(part, followingBytes));
    }

    /** Returns the losses whose latest removal was within {@link #LOSS_KEPT_MS}. */
    public List<Loss> recentLosses(long nowMs) {
        Map<Removal.Key, Removal> records = new HashMap<>();
        Removal.scanTopic(store.state(), LOSSES, each -> records.put(each.key(), each) == null);
        records.putAll(unapplied);
        return records.values().stream()
                .filter(each -> each.key().topic().equals(LOSSES) && !isExpired(each, nowMs))
                .map(each -> {
                    String[] names = each.key().origin().split(" ", 2);
                    return new Loss(names[0], names[1], each.key().cause(), each.messages());
                })
                .toList();
    }

    /** Stores an alarm for {@link #LOSS_KEPT_MS}, so that the next master can raise it too. */
    public void storeAlarm(ReplicaAlarm alarm) {
        String texts = String.join("\n", alarm.kind(), alarm.subject(), alarm.message());
        Removal.Key key = new Removal.Key(ALARMS, RemovalCause.POLICY, texts);
        BatchBuilder batch = pipeline.open(empty(key).length());
        long nowMs = batch.storeTimeMs();
        write(batch, List.of(new Removal(key, 1, alarm.value(), nowMs, nowMs)));
    }

    /** Returns the alarms whose records have been applied, in no order. */
    public List<StoredAlarm> storedAlarms() {
        List<StoredAlarm> alarms = new ArrayList<>();
        Removal.scanTopic(
                store.state(),
                ALARMS,
                each -> {
                    String[] texts = each.key().origin().split("\n", 3);
                    ReplicaAlarm alarm =
                            new ReplicaAlarm(texts[0], texts[1], each.unread(), texts[2]);
                    return alarms.add(new StoredAlarm(alarm, each.lastMs()));
                });
        return alarms;
    }

    private static boolean isExpired(Removal record, long nowMs) {
        return record.lastMs() < nowMs - (isInternal(record) ? LOSS_KEPT_MS : KEPT_MS);
    }

    private static boolean isInternal(Removal record) {
        return record.key().topic().equals(LOSSES) || record.key().topic().equals(ALARMS);
    }

    private void addPart(List<Count> counts, int followingBytes) {
        int length = counts.stream().mapToInt(count -> empty(count.key).length()).sum();
        BatchBuilder batch =
                pipeline.open(length + followingBytes + 2 * BatchRecord.ENTRY_HEADER_LENGTH);
        write(batch, counts.stream().map(count -> total(count, batch.storeTimeMs())).toList());
    }

    private Removal total(Count count, long nowMs) {
        Removal old = unapplied.get(count.key);
        if (old == null) {
            old = Removal.read(store.state(), count.key);
        }
        return old == null
                        || old.messages() == 0
                        || (count.key.topic().equals(LOSSES) && isExpired(old, nowMs))
                ? new Removal(count.key, count.messages, count.unread, nowMs, nowMs)
                : new Removal(
                        count.key,
                        old.messages() + count.messages,
                        old.unread() + count.unread,
                        old.firstMs(),
                        nowMs);
    }

    private void write(BatchBuilder batch, List<Removal> removals) {
        int length = removals.stream().mapToInt(Removal::length).sum();
        ByteBuffer body = batch.beginEntry(EntryKind.REMOVALS, EntryCodec.VERSION, length);
        for (Removal removal : removals) {
            removal.encode(body);
            unapplied.put(removal.key(), removal);
        }
        batch.endEntry();
        unappliedEnd = batch.nextPosition();
    }

    private static Removal empty(Removal.Key key) {
        return new Removal(key, 0, 0, 0, 0);
    }

    @Override
    public void applied() {
        if (!unapplied.isEmpty() && store.appliedPosition() >= unappliedEnd) {
            unapplied.clear();
        }
    }

    @Override
    public void stop(Refusal refusal) {
        unapplied.clear();
    }

    @Override
    public void tick() {
        if (++ticks % TICKS_PER_SWEEP == 0) {
            dispatcher.run(() -> trustedWallMs.get().ifPresent(this::sweep), _ -> {});
        }
    }

    /** Drops the expired ones among the next records. */
    private void sweep(long nowMs) {
        List<Removal> next = new ArrayList<>();
        Removal.scanFrom(
                store.state(),
                sweepFrom,
                each -> next.add(each) && next.size() < RECORDS_PER_ENTRY_MAX);
        sweepFrom = next.size() < RECORDS_PER_ENTRY_MAX ? null : next.getLast().key();

        List<Removal> expired =
                next.stream()
                        .filter(each ->
                                isExpired(each, nowMs) && !unapplied.containsKey(each.key()))
                        .map(each -> empty(each.key()))
                        .toList();
        if (!expired.isEmpty()) {
            write(pipeline.open(expired.stream().mapToInt(Removal::length).sum()), expired);
        }
    }
}
