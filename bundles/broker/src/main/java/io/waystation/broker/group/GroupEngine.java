package io.waystation.broker.group;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.site.SiteState;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.store.GroupStore;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;

/**
 * One group on one node: takes commands, decides them on applied state and {@link Overlay}, writes
 * effects through the replica, and applies what is committed. Its executor alone changes anything;
 * the public methods post to it and may be called from any thread.
 *
 * <p>Owns neither store nor executor: whoever made them closes them after {@link #stop}.
 */
public final class GroupEngine {
    private final GroupSetup setup;
    private final GroupStore store;
    private final SerialExecutor executor;
    private final GroupEvents events;
    private final GroupState state;
    private final LogEras eras;
    private final SiteGate site;
    private final GroupView view;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final Applier applier;
    private final Arrivals arrivals;
    private final TopicWriter topics;
    private final DiskGuard disk;
    private final SendWriter sends;
    private final OffsetWriter offsets;
    private final LockWriter locks;
    private final Pops pops;
    private final RetentionWriter retention;
    private final PendingWriter pending;
    private final Participation participation;
    private final CommandQueue commands;
    private final ResetLog resets;

    /**
     * Reads the state from the store; blocks for that.
     *
     * @param executor the group's; used by nobody else but its replica
     */
    public GroupEngine(
            GroupSetup setup,
            GroupStore store,
            NodeEnvironment environment,
            SerialExecutor executor,
            GroupEvents events) {
        this.setup = setup;
        this.store = store;
        this.executor = executor;
        this.events = events;
        NodeClock clock = environment.clock();
        PendingState waiting = new PendingState(store);
        state = new GroupState(waiting);
        state.load(store.state());
        SiteDuties duties =
                new SiteDuties(
                        new AsMaster(),
                        new SiteDuties.Parts(state, this::isDiskFull, events, this::fail),
                        new SiteState(store),
                        environment,
                        executor);
        site = duties.gate();
        eras = new LogEras(store.log(), state, site.fence());
        participation =
                new Participation(setup, store.log(), environment, executor, eras, events, duties);
        view = new GroupView(state, store);
        overlay = new Overlay(state, store);
        disk = new DiskGuard(setup.disk(), store, participation.alarms());
        OpenOffsets openOffsets = new OpenOffsets();
        pipeline =
                new BatchPipeline(
                        executor,
                        clock,
                        overlay,
                        openOffsets,
                        participation::fail,
                        this::isDiskFull,
                        this::isHandingOver);
        commands = new CommandQueue(executor, participation, site, pipeline);
        applier = new Applier(store, state, site.state());
        arrivals = new Arrivals(this::arrived);
        StateLimits limits = new StateLimits(state, participation.alarms().ofMaster());
        offsets = new OffsetWriter(overlay, pipeline, openOffsets, limits, executor, commands);
        resets = new ResetLog(store, pipeline, offsets, environment, commands);
        topics =
                new TopicWriter(
                        setup.topics(), overlay, pipeline, offsets, limits, events::mayMake);
        sends =
                new SendWriter(
                        overlay,
                        pipeline,
                        topics,
                        new MessageEncoder(setup.storeHost(), setup.cluster()),
                        environment,
                        setup.pending().transactions(),
                        disk);
        locks = new LockWriter(state, overlay, pipeline, clock);
        pops =
                new Pops(
                        state,
                        store,
                        overlay,
                        pipeline,
                        sends,
                        executor,
                        new PopReader.Surroundings(
                                clock, environment.random(), commands, events::onPopExpired));
        retention =
                new RetentionWriter(
                        new RetentionWriter.Parts(state, waiting, store, pipeline, disk, events),
                        setup,
                        participation,
                        environment);
        pending =
                new PendingWriter(
                        new PendingWriter.Parts(waiting, overlay, pipeline, sends, topics, events),
                        setup.pending().transactions(),
                        retention.clockGuard(),
                        executor,
                        clock,
                        commands);
        PeriodicTasks.Parts periodic =
                new PeriodicTasks.Parts(site, pops, disk, retention, pending);
        new PeriodicTasks(executor, participation, commands, periodic).start();
    }

    // --- the strategy

    /** Takes part by a strategy from now on; a strategy that was there before is left first. */
    public void attach(ReplicationStrategy strategy, ReplicaPorts ports) {
        executor.execute(() -> participation.attach(strategy, ports));
    }

    /**
     * Leaves the strategy, whose bundle goes: commands are refused until another comes, committed
     * messages can be read.
     */
    public void detach() {
        executor.execute(participation::detach);
    }

    /**
     * Name of the strategy that writes the log.
     *
     * @param first with which the group has begun, by the node's settings
     */
    public String strategy(String first) {
        return eras.now().isFirst() ? first : eras.now().strategy();
    }

    /** A message from the same group's replica on another node; copied by the caller. */
    public void receive(NodeId from, ByteBuffer message) {
        executor.execute(() -> participation.receive(from, message));
    }

    /** The connection to the same group's replica on another node is gone. */
    public void disconnected(NodeId peer) {
        executor.execute(() -> participation.disconnected(peer));
    }

    // --- commands

    /** Stores messages. */
    public void send(SendCommand command) {
        commands.send(command, sends);
    }

    /**
     * Notes where a consumer group is in some queues.
     *
     * @param queues as {@link TopicSettings#queue} names them
     * @param toOffsets of the next message to consume in each; not negative
     */
    public void updateOffsets(
            String group, long[] queues, long[] toOffsets, Completion completion) {
        commands.post(
                () -> offsets.update(group, queues, toOffsets, completion), completion::refused);
    }

    /**
     * The same for one that nobody waits for: it is written some milliseconds later, with others,
     * and the end of the process or of mastership may take it away.
     */
    public void noteOffset(String group, long queue, long toOffset) {
        offsets.note(group, queue, toOffset);
    }

    /** Makes or changes a topic; the number in the settings is ignored. */
    public void putTopic(TopicSettings settings, Reply<TopicSettings> reply) {
        commands.post(() -> topics.put(settings, reply), reply::refused);
    }

    /** Deletes a topic, if it is there; its messages can no longer be read. */
    public void deleteTopic(String name, Completion completion) {
        commands.post(() -> topics.delete(name, completion), completion::refused);
    }

    /** Makes or changes a consumer group, and makes its retry topic. */
    public void putGroup(ConsumerGroupSettings settings, Completion completion) {
        commands.post(() -> topics.put(settings, completion), completion::refused);
    }

    /** Makes a consumer group and its retry topic unless they are there. */
    public void ensureGroup(String name, Completion completion) {
        commands.post(() -> topics.ensureGroup(name, completion), completion::refused);
    }

    /** Deletes a consumer group, if it is there. */
    public void deleteGroup(String name, boolean forgetsOffsets, Completion completion) {
        commands.post(
                () -> topics.deleteGroup(name, forgetsOffsets, completion), completion::refused);
    }

    /** Locks queues for a client of a consumer group, or renews; gives those that it holds. */
    public void lock(String group, String client, long[] queues, Reply<long[]> reply) {
        commands.post(() -> locks.lock(group, client, queues, reply), reply::refused);
    }

    public void unlock(String group, String client, long[] queues, Completion completion) {
        commands.post(() -> locks.unlock(group, client, queues, completion), completion::refused);
    }

    /** Returns the JMS service's access to the log. */
    public JmsLog jmsLog() {
        return new JmsLog(store, pipeline, disk, sends, commands);
    }

    /** Returns the offset resets that survive a failover. */
    public ResetLog resets() {
        return resets;
    }

    /** Consumption by POP. */
    public Pops pops() {
        return pops;
    }

    /** Lets everything before a position go. */
    public void trim(long position, Completion completion) {
        commands.post(() -> retention.trim(position, completion), completion::refused);
    }

    /** Lets go at once what the rules of retention let go within seconds anyway. */
    public void trimExpired(Completion completion) {
        commands.post(
                () -> {
                    retention.check();
                    pipeline.completeLater(completion);
                },
                completion::refused);
    }

    /** Messages that wait: for their time, or for the end of their transaction. */
    public PendingWriter pending() {
        return pending;
    }

    /** Returns the retention commands for operators. */
    public RetentionControl retentionControl() {
        return new RetentionControl(retention, commands);
    }

    /** Returns the holds that limit how far the log is trimmed. */
    public TrimHolds trimHolds() {
        return retention.holds();
    }

    /** Returns the controls of this replica's part in replication. */
    public ReplicaControl control() {
        return new ReplicaControl(participation, executor, commands, overlay);
    }

    /** Returns the gate that decides whether this site may write. */
    public SiteGate site() {
        return site;
    }

    /** Returns the alarms of this replica. */
    public GroupAlarms alarms() {
        return participation.alarms();
    }

    // --- reading

    /** What is committed. Thread-safe. */
    public GroupView view() {
        return view;
    }

    /** Returns whether this node is master, at the site that may write. */
    public boolean isMaster() {
        return participation.isMaster() && !site.isStandby();
    }

    /** Returns whether writes wait for a hand-over, so that the successor gets the whole log. */
    public boolean isHandingOver() {
        AttachedReplica attached = participation.attached();
        return attached != null && attached.decisions().isHandingOver();
    }

    public GroupStatus status() {
        return new GroupStatus(
                participation.role(),
                participation.term(),
                participation.master(),
                participation.inSync(),
                store.status().appliedPosition(),
                store.log().bounds().endPosition(),
                pipeline.uncommittedBatches(),
                commands.waitingBytes());
    }

    /** As master, gives up to which position each replica that follows has told to hold the log. */
    public void followers(Reply<Map<NodeId, Long>> reply) {
        commands.post(() -> reply.done(participation.followers()), reply::refused);
    }

    public GroupSetup setup() {
        return setup;
    }

    /** By which messages go now. */
    public GroupSetup.Retention retention() {
        return participation.retention();
    }

    // --- the end

    /**
     * Takes no more commands, and calls back on the executor when what was under way is answered
     * and the replica is closed; after 5 s what is still under way is refused.
     */
    public void stop(Runnable whenStopped) {
        if (!executor.execute(() -> participation.stop(whenStopped))) {
            whenStopped.run();
        }
    }

    /**
     * Leaves the strategy for good, so that other data can take the place of this, if the replica
     * still {@linkplain GroupEvents#onRebuild has to be rebuilt}; what was not applied is in
     * quarantine then. Calls back on the executor, one or the other; {@link #stop} is still due.
     *
     * @param refused why the data stays
     */
    public void retire(Runnable whenRetired, Consumer<String> refused) {
        executor.execute(
                () -> {
                    participation.look();
                    String why = participation.retire();
                    if (why == null) {
                        whenRetired.run();
                    } else {
                        refused.accept(why);
                    }
                });
    }

    // --- on the executor

    private void applyCommitted(long index) {
        try {
            while (!participation.isStopped() && !eras.isOver() && applier.appliedIndex() < index) {
                BatchRecord record = applier.applyNext();
                if (record != null) {
                    applied(record);
                }
            }
            sends.release();
            pops.applied();
            pending.look();
        } catch (RuntimeException e) {
            participation.fail(Participation.asFailure(e, "a committed frame cannot be applied"));
        }
    }

    private void applied(BatchRecord record) {
        overlay.applied(record.endPosition());
        // Before anybody is answered: who has made a topic finds its route.
        if (!state.topicsChanged().isEmpty() || !state.topicsGone().isEmpty()) {
            events.onTopics(state.topicsChanged(), state.topicsGone());
        }
        long[] queues = pipeline.applied(record, events::onAnswers);
        arrivals.tell(record, queues);
    }

    private void arrived(long queue) {
        events.onArrival(queue);
        pops.arrived(queue);
    }

    private void fail(WaystationException cause) {
        participation.fail(cause);
    }

    private boolean isDiskFull() {
        disk.look();
        return disk.isFull();
    }

    /** What comes of taking part, on the executor. */
    private final class AsMaster implements Participation.Duties {
        @Override
        public void begin(Replica master, Term term) {
            pipeline.start(master, term, store.log().bounds().endPosition(), state.lastTimeMs());
            locks.start();
            pops.start();
            retention.start();
            pending.start();
            events.onMaster(term);
        }

        @Override
        public void wind() {
            pipeline.seal();
        }

        @Override
        public boolean isIdle() {
            return pipeline.isIdle();
        }

        @Override
        public void end(Refusal refusal) {
            overlay.drop();
            pipeline.stop(refusal);
            sends.refuseHeld(refusal);
            pops.stop(refusal);
            pending.stop();
            alarms().ofMaster().clearAll();
            events.onNotMaster();
        }

        @Override
        public void follow(Term term) {
            events.onSlave(term);
        }

        @Override
        public void committed(long index) {
            applyCommitted(index);
        }

        @Override
        public void acknowledged(long position) {
            pipeline.acknowledged(position, events::onAnswers);
        }

        @Override
        public void doubt(Refusal refusal) {
            pipeline.doubt(refusal);
            sends.refuseHeld(refusal);
        }

        @Override
        public long appliedIndex() {
            return store.appliedIndex();
        }

        @Override
        public void rebuild(NodeId from) {
            events.onRebuild(from);
        }

        @Override
        public void endEra(ReplicationStrategy next, Completion completion) {
            sends.refuseHeld(participation.notMaster());
            eras.writeEnd(pipeline, next);
            pipeline.complete(completion);
            pipeline.seal();
        }

        @Override
        public void failed(WaystationException cause) {
            events.onFailure(cause);
        }
    }
}
