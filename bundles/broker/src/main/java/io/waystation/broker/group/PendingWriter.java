package io.waystation.broker.group;

import io.waystation.broker.group.PendingState.Waiting;
import io.waystation.broker.group.Refusal.Reason;
import io.waystation.broker.group.retention.ClockGuard;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of messages that wait: delivers those that are due, recalls, ends
 * transactions and has producers asked about them. What becomes of one is written in the same
 * record as that it waits no longer. The public methods may be called from any thread, all others
 * are for the executor.
 */
public final class PendingWriter {
    private static final int END_LENGTH = 2 * Long.BYTES;
    private static final int CHECK_LENGTH = 4 * Long.BYTES + Integer.BYTES;

    /** The protocol's flags of a transaction, in a message's system flag. */
    static final int TRANSACTION_MASK = 0xC;

    static final int TRANSACTION_COMMIT = 0x8;

    private final PendingState state;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final SendWriter sends;
    private final TopicWriter topics;
    private final GroupSetup.Transactions rules;
    private final NodeClock clock;
    private final ClockGuard clockGuard;
    private final GroupEvents events;
    private final Posts posts;
    private final DueRunner timers;
    private final DueRunner checks;
    private final AbsentProducers absent = new AbsentProducers();

    /** What it works with, all of one group. */
    record Parts(
            PendingState state,
            Overlay overlay,
            BatchPipeline pipeline,
            SendWriter sends,
            TopicWriter topics,
            GroupEvents events) {}

    PendingWriter(
            Parts parts,
            GroupSetup.Transactions rules,
            ClockGuard clockGuard,
            SerialExecutor executor,
            NodeClock clock,
            Posts posts) {
        this.state = parts.state;
        this.overlay = parts.overlay;
        this.pipeline = parts.pipeline;
        this.sends = parts.sends;
        this.topics = parts.topics;
        this.events = parts.events;
        this.rules = rules;
        this.clock = clock;
        this.clockGuard = clockGuard;
        this.posts = posts;
        timers = new DueRunner(state.timers(), parts, executor, clock, this::deliver, this::wake);
        checks = new DueRunner(state.halves(), parts, executor, clock, this::check, this::wake);
    }

    /**
     * Keeps a message from being delivered that waits for its time; refused as {@code OVER} when
     * none does.
     *
     * @param deliverAtMs as it was sent with
     * @param firstKey {@link KeyHash} of the first key that it was sent with
     */
    public void recall(long deliverAtMs, long firstKey, Completion completion) {
        posts.post(() -> doRecall(deliverAtMs, firstKey, completion), completion::refused);
    }

    /** Ends a transaction; refused as {@code OVER} when it was ended before. */
    public void endTransaction(TransactionEnd end, Completion completion) {
        posts.post(() -> doEnd(end, completion), completion::refused);
    }

    /** Mastership begins. */
    void start() {
        timers.start();
        checks.start();
    }

    /** Mastership ends. */
    void stop() {
        absent.clear();
    }

    /** Something was applied. */
    void look() {
        timers.look();
        checks.look();
    }

    /** About once a second. */
    void tick() {
        posts.post(
                () -> {
                    takeBack();
                    work();
                },
                refusal -> {});
    }

    /** Does what is due, soon, if this node is master. */
    private void wake() {
        posts.post(this::work, refusal -> {});
    }

    private void work() {
        if (!sends.isDiskFull()) {
            timers.work();
            checks.work();
        }
    }

    // --- timers

    private void doRecall(long deliverAtMs, long firstKey, Completion completion) {
        Due due = state.timer(deliverAtMs, firstKey);
        if (due == null || overlay.isEnded(due.position())) {
            completion.refused(
                    new Refusal(
                            Reason.OVER,
                            "no such scheduled message: it was already delivered or recalled"));
            return;
        }
        if (due.timeMs() <= pipeline.open(END_LENGTH).storeTimeMs()) {
            // After another message in one record, RecordMessages would take it for a delivery.
            pipeline.seal();
        }
        writeEnd(pipeline.open(END_LENGTH), EntryKind.TIMER_END, due);
        pipeline.complete(completion);
    }

    private long deliver(Due due) {
        PendingMessage message = read(StateKeys.TIMER, due.position());
        if (message == null) {
            return DueRunner.Action.IMPOSSIBLE;
        }
        PendingMessage.Content content = message.content();
        BatchBuilder batch = open(content);
        OpenTopic topic = overlay.open(content.topic());
        // A topic that was deleted has no messages any more: neither those that wait.
        if (topic != null) {
            deliver(batch, topic, content);
        }
        writeEnd(batch, EntryKind.TIMER_END, due);
        return content.length();
    }

    // --- transactions

    private void doEnd(TransactionEnd command, Completion completion) {
        Waiting half = state.at(command.position());
        boolean isOver =
                half == null
                        || half.letter() != StateKeys.HALF
                        || overlay.isEnded(command.position());
        PendingMessage message = isOver ? null : read(StateKeys.HALF, command.position());
        if (half == null || message == null || !command.matches().test(message.message())) {
            completion.refused(
                    new Refusal(
                            Reason.OVER,
                            "no half message at "
                                    + command.position()
                                    + ": its transaction has already ended or was abandoned"));
            return;
        }
        PendingMessage.Content content = message.content();
        Refusal refusal = problemOf(command, message, content);
        if (refusal != null) {
            completion.refused(refusal);
            return;
        }
        BatchBuilder batch = open(content);
        OpenTopic topic = overlay.open(content.topic());
        if (command.isCommit()) {
            if (topic == null) {
                completion.refused(
                        new Refusal(
                                Reason.TOPIC_UNKNOWN,
                                "topic " + content.topic() + " does not exist any more"));
                return;
            }
            MessageDraft draft = content.draft();
            int flag = (draft.systemFlag() & ~TRANSACTION_MASK) | TRANSACTION_COMMIT;
            draft.flagged(draft.flag(), flag).prepared(command.position());
            deliver(batch, topic, content);
        }
        writeEnd(batch, EntryKind.HALF_END, overlay.due(half.due()));
        pipeline.complete(completion);
    }

    private @Nullable Refusal problemOf(
            TransactionEnd command, PendingMessage message, PendingMessage.Content content) {
        if (!message.producerGroup().equals(command.producerGroup())) {
            return new Refusal(
                    Reason.INVALID,
                    "the half message at "
                            + command.position()
                            + " does not belong to producer group "
                            + command.producerGroup());
        }
        if (pipeline.isFull()) {
            return new Refusal(Reason.BUSY, "too many uncommitted messages");
        }
        if (!command.isCommit()) {
            return null;
        }
        if (sends.isDiskFull()) {
            return new Refusal(Reason.DISK_FULL, "the disk is almost full");
        }
        boolean isLate =
                message.immunityMs() >= 0
                        && clock.wallMs() - content.storeTimeMs() > message.immunityMs();
        return isLate && !command.isAnswer()
                ? new Refusal(
                        Reason.OVER,
                        "the transaction's immunity time has expired; a transaction check will"
                                + " resolve it")
                : null;
    }

    /** A producer is asked, if somebody is there; too often or too late: the message goes aside. */
    private long check(Due due) {
        PendingMessage message = read(StateKeys.HALF, due.position());
        if (message == null) {
            return DueRunner.Action.IMPOSSIBLE;
        }
        PendingMessage.Content content = message.content();
        long nowMs = clockGuard.poll();
        long before = state.checks(due);
        boolean isTooOld =
                !clockGuard.isPaused() && nowMs - content.storeTimeMs() > rules.ageMsMax();
        if (before >= rules.checksMax() || isTooOld) {
            giveUp(due, content);
            return content.length();
        }
        String producerGroup = message.producerGroup();
        boolean isAsked = events.mayAsk(producerGroup);
        Due end = new Due(content.storeTimeMs() + rules.ageMsMax(), due.position());
        if (!isAsked && absent.add(producerGroup, end)) {
            state.halves().remove(due);
            return content.length();
        }
        Due next = new Due(nowMs + rules.intervalMs(), due.position());
        BatchBuilder batch = pipeline.open(CHECK_LENGTH);
        long position = batch.nextPosition();
        batch.beginEntry(EntryKind.HALF_CHECK, EntryCodec.VERSION, CHECK_LENGTH)
                .putLong(due.timeMs())
                .putLong(due.position())
                .putLong(next.timeMs())
                .putLong(before + (isAsked ? 1 : 0))
                .putInt(message.length());
        batch.endEntry();
        overlay.putPending(due.position(), next, position);
        if (isAsked) {
            ask(new TransactionCheck(producerGroup, due.position(), message.message()));
        }
        return content.length();
    }

    /** Half messages are due again whose producers are there again, or that are too old by now. */
    private void takeBack() {
        long nowMs = clockGuard.poll();
        for (Due end : absent.take(events::mayAsk, clockGuard.isPaused() ? 0 : nowMs)) {
            Waiting half = state.at(end.position());
            if (half != null) {
                state.halves().add(half.due());
            }
        }
    }

    private void ask(TransactionCheck check) {
        pipeline.complete(
                new Completion() {
                    @Override
                    public void committed() {
                        events.onTransactionCheck(check);
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        // The next check is the next master's.
                    }
                });
    }

    private void giveUp(Due due, PendingMessage.Content content) {
        BatchBuilder batch = open(content);
        OpenTopic topic = overlay.open(Names.GIVEN_UP_TOPIC);
        if (topic == null) {
            TopicSettings made = topics.internal(Names.GIVEN_UP_TOPIC);
            topics.write(batch, made, false);
            topic = new OpenTopic(made);
        }
        sends.deliver(batch, topic, 0, content.givenUp());
        writeEnd(batch, EntryKind.HALF_END, due);
    }

    // --- both

    private @Nullable PendingMessage read(byte letter, long position) {
        PendingMessage message = state.message(letter, position);
        if (message == null) {
            events.onUnreadable(position);
        }
        return message;
    }

    /** Room for the message, for its topic if that has to be made, and for the end. */
    private BatchBuilder open(PendingMessage.Content content) {
        sends.account(content.length());
        return pipeline.open(
                content.length()
                        + MessageEncoder.FIXED_LENGTH_MAX
                        + TopicWriter.length(Names.GIVEN_UP_TOPIC)
                        + 3 * BatchRecord.ENTRY_HEADER_LENGTH
                        + END_LENGTH);
    }

    private void deliver(BatchBuilder batch, OpenTopic topic, PendingMessage.Content content) {
        int queueId = content.queueId() % topic.settings().writeQueues();
        sends.deliver(batch, topic, queueId, content.draft());
    }

    private void writeEnd(BatchBuilder batch, int kind, Due due) {
        long position = batch.nextPosition();
        batch.beginEntry(kind, EntryCodec.VERSION, END_LENGTH)
                .putLong(due.timeMs())
                .putLong(due.position());
        batch.endEntry();
        overlay.putPending(due.position(), null, position);
    }
}
