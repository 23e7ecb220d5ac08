package io.waystation.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.lifecycle.RoleListener;
import io.waystation.broker.group.lifecycle.StrategyListener;
import io.waystation.broker.group.metadata.TopicListener;
import io.waystation.broker.group.pending.PendingListener;
import io.waystation.broker.group.pending.TransactionCheck;
import io.waystation.broker.group.pop.PopExpired;
import io.waystation.broker.group.pop.PopListener;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.retention.RetentionListener;
import io.waystation.broker.group.retention.TrimSummary;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.broker.memory.StepEnvironment;
import io.waystation.broker.memory.StepExecutor;
import io.waystation.broker.single.SingleReplicationStrategy;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaListener;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A group engine on an in-memory store, with an executor and a clock that the test advances
 * manually.
 */
public final class GroupFixture
        implements RoleListener,
                StrategyListener,
                CommitListener,
                TopicListener,
                PopListener,
                PendingListener,
                RetentionListener {
    /**
     * The test settings for delayed and transactional messages. The delay levels are 1, 5 and 10 s,
     * and the maximum delay is one day. Retention may copy up to 4 KiB of these messages to the
     * state table. A transaction is checked at most twice.
     */
    static final GroupSetup.Pending PENDING =
            new GroupSetup.Pending(
                    List.of(1_000L, 5_000L, 10_000L),
                    86_400_000,
                    new GroupSetup.Transactions(6_000, 30_000, 2, 3_600_000));

    public final StepEnvironment environment = new StepEnvironment();
    public final MemoryGroupStore store;
    public final StepExecutor executor;
    public final GroupEngine engine;

    /** The engine's events and the outcomes of commands, in order. */
    public final List<String> events = new ArrayList<>();

    /** If true, expired POP deliveries are moved to the retry or dead-letter topic immediately. */
    public boolean redelivers = true;

    /** The producer groups that count as connected for transaction checks. */
    public final Set<String> producers = new HashSet<>();

    /** The topics to which only broadcasting consumers count as connected. */
    public final Set<String> broadcastTopics = new HashSet<>();

    public final List<TransactionCheck> checks = new ArrayList<>();

    private @Nullable ReplicaListener listener;
    private @Nullable MessageLog strategyLog;
    private final List<TrimSummary> trims = new ArrayList<>();
    private DiskUsage disk = DiskUsage.UNLIMITED;

    public GroupFixture() {
        this(new MemoryGroupStore(), true, GroupSetup.Retention.FOREVER);
    }

    public GroupFixture(
            MemoryGroupStore store, boolean createsTopics, GroupSetup.Retention retention) {
        this("broker-a", store, createsTopics, retention);
    }

    public GroupFixture(
            String name,
            MemoryGroupStore store,
            boolean createsTopics,
            GroupSetup.Retention retention) {
        this(name, store, createsTopics, retention, PENDING);
    }

    /** Creates a group with the given rules instead of the test settings. */
    public GroupFixture(MemoryGroupStore store, DataRules rules) {
        this("broker-a", store, true, rules.retention(), rules.pending());
    }

    private GroupFixture(
            String name,
            MemoryGroupStore store,
            boolean createsTopics,
            GroupSetup.Retention retention,
            GroupSetup.Pending pending) {
        this.store = store;
        this.executor = environment.executor("group", 10_000);
        GroupSetup setup =
                new GroupSetup(
                        new GroupName(name),
                        new NodeId("node-1"),
                        List.of(new NodeId("node-1")),
                        true,
                        "DefaultCluster",
                        ByteBuffer.allocate(8).put(new byte[] {10, 0, 0, 1}).putInt(10911).flip(),
                        new GroupSetup.Topics(createsTopics, 4),
                        retention,
                        pending,
                        () -> disk);
        this.engine =
                new GroupEngine(
                        setup,
                        store,
                        environment,
                        executor,
                        new GroupListeners(this, this, this, this, this, this, this));
    }

    /**
     * Attaches the {@code single} strategy, and captures its listener so that tests can inject
     * events.
     */
    public GroupFixture started() {
        ReplicationStrategy single = new SingleReplicationStrategy();
        engine.replication()
                .attach(
                        new ReplicationStrategy() {
                            @Override
                            public String name() {
                                return "single";
                            }

                            @Override
                            public Replica open(ReplicaContext context) {
                                listener = context.listener();
                                strategyLog = context.log();
                                return single.open(context);
                            }
                        },
                        NoController.PORTS);
        executor.run();
        return this;
    }

    public ReplicaListener listener() {
        return Objects.requireNonNull(listener);
    }

    /** Returns the log as the strategy sees it. */
    public MessageLog strategyLog() {
        return Objects.requireNonNull(strategyLog);
    }

    /** Sets a topic policy, such as {@code age=1h quota=1MB}, as an operator's request. */
    public void setPolicy(String pattern, String limits) {
        engine.retention()
                .policies()
                .set(
                        List.of(TopicPolicy.parse(pattern, limits)),
                        environment.wallMs(),
                        "ann",
                        completion("policy"));
        executor.run();
        assertEquals("policy done", events.removeLast());
    }

    /** Commits an entry whose body is one number, regardless of what the features would write. */
    public void commitEntry(int kind, long body) {
        executor.run();
        var batch = engine.pipeline().open(Long.BYTES);
        batch.beginEntry(kind, EntryCodec.VERSION, Long.BYTES).putLong(body);
        batch.endEntry();
        engine.pipeline().seal();
        executor.run();
    }

    public void disk(DiskUsage usage) {
        disk = usage;
    }

    /** Advances the clock in steps of at most one second, and runs the tasks that become due. */
    public void advanceMs(long ms) {
        for (long left = ms; left > 0; left -= 1_000) {
            environment.advanceMs(Math.min(left, 1_000));
            executor.run();
        }
    }

    public void send(String topic, int queueId, String... bodies) {
        List<MessageDraft> drafts = new ArrayList<>();
        for (String body : bodies) {
            drafts.add(draft(body, ""));
        }
        send(topic, queueId, drafts);
    }

    public void send(String topic, int queueId, List<MessageDraft> drafts) {
        engine.sends().send(sendCommand(topic, queueId, drafts));
    }

    public SendCommand sendCommand(String topic, int queueId, List<MessageDraft> drafts) {
        return new SendCommand(topic, queueId, 8, drafts) {
            @Override
            public void committed() {
                MessageDraft first = messages().getFirst();
                events.add("stored " + topic + "/" + queueId() + "@" + first.queueOffset());
            }

            @Override
            public void refused(Refusal refusal) {
                events.add("refused " + refusal.reason());
            }
        };
    }

    public static MessageDraft draft(String body, String properties) {
        return new MessageDraft(bytes(body), bytes(properties));
    }

    public Completion completion(String name) {
        return new Completion() {
            @Override
            public void committed() {
                events.add(name + " done");
            }

            @Override
            public void refused(Refusal refusal) {
                events.add(name + " refused " + refusal.reason());
            }
        };
    }

    public <T> Reply<T> reply(String name) {
        return new Reply<>() {
            @Override
            public void done(T result) {
                events.add(name + " " + result);
            }

            @Override
            public void refused(Refusal refusal) {
                events.add(name + " refused " + refusal.reason());
            }
        };
    }

    /** Runs a command that must succeed. */
    public <T> T result(Consumer<Reply<T>> command) {
        List<T> results = new ArrayList<>();
        command.accept(
                new Reply<>() {
                    @Override
                    public void done(T result) {
                        results.add(result);
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        throw new AssertionError(refusal);
                    }
                });
        executor.run();
        return results.getFirst();
    }

    public Reply<TopicSettings> topicReply() {
        return new Reply<>() {
            @Override
            public void done(TopicSettings result) {
                events.add("topic " + result.name());
            }

            @Override
            public void refused(Refusal refusal) {
                events.add("topic refused " + refusal.reason());
            }
        };
    }

    Reply<long[]> lockReply(String client) {
        return new Reply<>() {
            @Override
            public void done(long[] result) {
                events.add(client + " holds " + result.length);
            }

            @Override
            public void refused(Refusal refusal) {
                events.add(client + " refused " + refusal.reason());
            }
        };
    }

    /** Moves an expired delivery to the retry or dead-letter topic, as the broker does. */
    @Override
    public void onPopExpired(PopExpired expired) {
        PopReceipt receipt = expired.receipt();
        events.add("expired @" + receipt.offset() + (expired.isDead() ? " dead" : ""));
        if (!redelivers) {
            return;
        }
        engine.view()
                .queue(receipt.queue())
                .read(
                        receipt.offset(),
                        new QueueIndex.Limits(1, 1, 1),
                        tags -> true,
                        (offset, message) -> {
                            StoredMessage stored = new StoredMessage().wrap(message, 0);
                            ByteBuffer body = ByteBuffer.allocate(stored.bodyLength());
                            body.put(stored.body()).flip();
                            engine.pops()
                                    .replace(
                                            receipt,
                                            sendCommand(
                                                    expired.isDead() ? "%DLQ%g" : "%RETRY%g_T",
                                                    0,
                                                    List.of(
                                                            new MessageDraft(body, bytes(""))
                                                                    .reconsumed(
                                                                            stored.reconsumeTimes()
                                                                                    + 1))));
                            return true;
                        });
    }

    /** Starts the group and leaves one message and one consumer group proposed but uncommitted. */
    void startWithUncommittedWrites() {
        var _ = started();
        send("T", 0, "a");
        executor.run();
        drainEvents();
        store.log().hold(true);
        send("T", 0, "b");
        engine.topics().ensureGroup("g", completion("group"));
        executor.run();
        assertEquals(List.of(), drainEvents());
    }

    /** Returns and clears the events recorded since the last call. */
    public List<String> drainEvents() {
        List<String> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    public List<TrimSummary> takeTrimmed() {
        List<TrimSummary> taken = List.copyOf(trims);
        trims.clear();
        return taken;
    }

    /** Returns the bodies of the readable messages in a queue. */
    public List<String> bodies(String topic, int queueId) {
        return messages(topic, queueId).stream()
                .map(m -> StandardCharsets.UTF_8.decode(m.body()).toString())
                .toList();
    }

    public List<StoredMessage> messages(String topic, int queueId) {
        TopicSettings settings = engine.view().topic(topic);
        if (settings == null) {
            return List.of();
        }
        List<StoredMessage> messages = new ArrayList<>();
        engine.view()
                .queue(settings, queueId)
                .read(
                        0,
                        new QueueIndex.Limits(1_000_000, Integer.MAX_VALUE, 1_000_000),
                        tags -> true,
                        (offset, message) -> {
                            ByteBuffer copy = ByteBuffer.allocate(message.remaining());
                            copy.put(message).flip();
                            messages.add(new StoredMessage().wrap(copy, 0));
                            return true;
                        });
        return messages;
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void onMaster(Term term) {
        events.add("master " + term);
    }

    @Override
    public void onNotMaster() {
        events.add("not master");
    }

    @Override
    public void onArrival(long queue) {
        // This fixture does not record message arrivals.
    }

    @Override
    public void onTopics(Collection<TopicSettings> changed, Collection<TopicSettings> deleted) {
        changed.forEach(topic -> events.add("made " + topic.name()));
        deleted.forEach(topic -> events.add("gone " + topic.name()));
    }

    @Override
    public Set<String> broadcastTopics() {
        return broadcastTopics;
    }

    @Override
    public boolean hasProducer(String producerGroup, String topic) {
        return producers.contains(producerGroup);
    }

    @Override
    public void onTransactionCheck(TransactionCheck check) {
        checks.add(check);
        events.add("check " + check.producerGroup());
    }

    @Override
    public void onUnreadable(long position) {
        events.add("unreadable");
    }

    @Override
    public void onTrimmed(TrimSummary trimmed) {
        trims.add(trimmed);
    }

    @Override
    public void onFailure(WaystationException cause) {
        events.add("failed: " + cause.getMessage());
    }
}
