package io.waystation.simulation;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.pending.TransactionEnd;
import io.waystation.spi.env.NodeClock;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Submits random commands for scheduled and transactional messages. */
final class PendingMessageWorkload {
    private static final int DELAY_MS_MAX = 150;
    private static final String PRODUCER_GROUP = "P";

    private final Oracle oracle;
    private final ReplyTracker replies;
    private final NodeClock clock;
    private final Workload workload;
    private final RandomGenerator random;

    /** The half messages for which a commit or rollback was already requested. */
    private final List<PendingMessageModel.PendingMessage> alreadyEnded = new ArrayList<>();

    PendingMessageWorkload(
            Oracle oracle,
            ReplyTracker replies,
            NodeClock clock,
            Workload workload,
            RandomGenerator random) {
        this.oracle = oracle;
        this.replies = replies;
        this.clock = clock;
        this.workload = workload;
        this.random = random;
    }

    void submitCommand(GroupEngine engine, SendProbe.Check check) {
        switch (random.nextInt(5)) {
            case 0, 1 -> sendTimer(engine, check);
            case 2 -> sendHalf(engine, check);
            case 3 -> recall(engine);
            default -> endTransaction(engine);
        }
    }

    private void sendTimer(GroupEngine engine, SendProbe.Check check) {
        String topic = workload.topic();
        long number = workload.newNumber();
        long dueMs = clock.wallMs() + random.nextInt(DELAY_MS_MAX) - DELAY_MS_MAX / 10;
        send(engine, check, topic, number, workload.draft(topic, number).deliverAt(dueMs));
    }

    private void sendHalf(GroupEngine engine, SendProbe.Check check) {
        String topic = workload.topic();
        long number = workload.newNumber();
        MessageDraft.Half half =
                new MessageDraft.Half(PRODUCER_GROUP, MessageDraft.Half.NO_IMMUNITY);
        send(engine, check, topic, number, workload.draft(topic, number).half(half));
    }

    private void send(
            GroupEngine engine,
            SendProbe.Check check,
            String topic,
            long number,
            MessageDraft draft) {
        engine.sends()
                .send(
                        new SendProbe(
                                        oracle,
                                        check,
                                        replies,
                                        topic,
                                        random.nextInt(4),
                                        List.of(draft),
                                        number)
                                .markPending());
    }

    /** Recalls a random scheduled message by its key. Only even-numbered messages have a key. */
    private void recall(GroupEngine engine) {
        List<PendingMessageModel.PendingMessage> timers =
                pendingMessages(false).stream().filter(each -> each.number() % 2 == 0).toList();
        if (timers.isEmpty()) {
            return;
        }
        PendingMessageModel.PendingMessage timer = timers.get(random.nextInt(timers.size()));
        long number = timer.number();
        oracle.pending().recordRecallRequest(number);
        engine.pending()
                .recall(
                        timer.dueMs(),
                        Workload.keyOf(timer.topic(), number),
                        replies.expect(
                                "recall " + number,
                                () -> oracle.refuse(number),
                                PendingMessageWorkload::ignoreRefusal));
    }

    /**
     * Commits or rolls back a random transaction. Occasionally repeats the request, at once or much
     * later, possibly with the opposite outcome.
     */
    private void endTransaction(GroupEngine engine) {
        List<PendingMessageModel.PendingMessage> halves =
                random.nextInt(4) == 0 ? alreadyEnded : pendingMessages(true);
        if (halves.isEmpty()) {
            return;
        }
        PendingMessageModel.PendingMessage half = halves.get(random.nextInt(halves.size()));
        alreadyEnded.add(half);
        for (int left = random.nextInt(4) == 0 ? 2 : 1; left > 0; left--) {
            boolean isCommit = random.nextInt(3) > 0;
            oracle.pending().recordEndRequest(half.position(), isCommit);
            engine.pending()
                    .endTransaction(
                            new TransactionEnd(
                                    half.position(),
                                    PRODUCER_GROUP,
                                    isCommit,
                                    random.nextBoolean()),
                            replies.expect(
                                    "end " + half.number() + (isCommit ? " commit" : " rollback"),
                                    () -> checkEnded(half.number(), isCommit),
                                    PendingMessageWorkload::ignoreRefusal));
        }
    }

    private void checkEnded(long number, boolean isCommit) {
        if (isCommit) {
            Violation.unless(
                    oracle.isStored(number),
                    Violation.Rule.ACKNOWLEDGED_IS_COMMITTED,
                    "the transaction of message %s is committed, and the message not there",
                    number);
        } else {
            oracle.refuse(number);
        }
    }

    /**
     * Returns the pending half or scheduled messages in log order, so that the run is
     * deterministic.
     */
    private List<PendingMessageModel.PendingMessage> pendingMessages(boolean isHalf) {
        List<PendingMessageModel.PendingMessage> all = new ArrayList<>(oracle.pending().all());
        all.removeIf(each -> each.isHalf() != isHalf);
        all.sort((first, second) -> Long.compare(first.position(), second.position()));
        return all;
    }

    private static void ignoreRefusal(Refusal refusal) {
        // The refusal is ignored. The engine is expected to refuse a command if the message is no
        // longer pending or the master has changed.
    }
}
