package io.waystation.broker.group.pending;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.CompletionBarrier;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.deadletter.DeadLetterLog;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.produce.SendQueue;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PendingState;
import io.waystation.internal.call.TransactionCalls.Selection;
import io.waystation.internal.call.TransactionCalls.State;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.NodeClock;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Raises the alarms about transactions without an outcome, and lets an operator list, commit and
 * discard them in bounded steps. Confined to the group's executor, except for {@link #step}.
 */
public final class OpenTransactions implements GroupFeature {
    static final String OVERDUE_ALARM = "TRANSACTIONS_OVERDUE";

    private final PendingState state;
    private final PendingWriter writer;
    private final SetAsideHalves setAside;
    private final Supplier<GroupSetup.Transactions> rules;
    private final NodeClock clock;
    private final Parts parts;

    /** The components of the group that the feature depends on. */
    public record Parts(
            GroupView view,
            Overlay overlay,
            SendQueue sends,
            DeadLetterLog marks,
            GroupAlarms.Scope alarms,
            CommandDispatcher dispatcher) {}

    /** What a step does with the transactions that it finds. */
    public enum Decision {
        LIST,
        COMMIT,
        DISCARD
    }

    /**
     * A transaction.
     *
     * @param position the log position of its message
     * @param message in its stored format
     */
    public record Item(
            long position,
            State state,
            String producerGroup,
            PendingMessage.Content content,
            ByteBuffer message) {}

    /**
     * The result of one step.
     *
     * @param next the position at which the next step continues, or {@link PendingState#END}
     */
    public record Page(List<Item> items, long next) {}

    public OpenTransactions(
            PendingState state,
            PendingWriter writer,
            Supplier<GroupSetup.Transactions> rules,
            NodeClock clock,
            Parts parts) {
        this.state = state;
        this.writer = writer;
        this.rules = rules;
        this.clock = clock;
        this.parts = parts;
        setAside = new SetAsideHalves(parts);
    }

    /**
     * Applies a decision to the next transactions of a selection. After a refusal, some of them may
     * have ended. Idempotent and thread-safe; a replica that is not master refuses it.
     */
    public void step(Selection selection, Decision decision, Reply<Page> reply) {
        parts.dispatcher.post(() -> run(selection, decision, reply), reply);
    }

    private void run(Selection selection, Decision decision, Reply<Page> reply) {
        boolean isSetAside = selection.states().contains(State.SET_ASIDE);
        Page page = isSetAside ? setAside.find(selection) : find(selection);
        boolean isCommit = decision == Decision.COMMIT;
        if (decision == Decision.LIST || page.items.isEmpty()) {
            reply.done(page);
        } else if (isSetAside) {
            setAside.end(page.items, isCommit, reply.with(page));
        } else if (isCommit && missingTopic(page).isPresent()) {
            reply.refused(
                    new Refusal(
                            Refusal.Reason.TOPIC_UNKNOWN,
                            "topic " + missingTopic(page).get() + " does not exist any more"));
        } else {
            Completion all = new CompletionBarrier(page.items.size(), reply.with(page));
            for (Item item : page.items) {
                writer.doEnd(
                        new TransactionEnd(item.position, item.producerGroup, isCommit, true), all);
            }
        }
    }

    private Optional<String> missingTopic(Page page) {
        return page.items.stream()
                .map(item -> item.content().topic())
                .filter(topic -> parts.overlay.topic(topic) == null)
                .findFirst();
    }

    private Page find(Selection selection) {
        List<Long> positions = new ArrayList<>();
        long next = state.scanHalves(selection.from(), selection.to(), positions);
        List<Item> items = new ArrayList<>();
        for (long position : positions) {
            PendingMessage half = state.message(StateKeys.HALF, position);
            if (half != null && half.topic() != null && !parts.overlay.isEnded(position)) {
                boolean isOverdue =
                        half.dueMs() < overdueBeforeMs()
                                || state.overdue().isCounted(position, half);
                State now = isOverdue ? State.OVERDUE : State.OPEN;
                items.add(
                        new Item(
                                position,
                                now,
                                half.producerGroup(),
                                half.content(),
                                half.message()));
            }
        }
        return new Page(
                items.stream()
                        .filter(item -> selection.includes(item.state(), item.producerGroup()))
                        .toList(),
                next);
    }

    private long overdueBeforeMs() {
        return clock.wallMs() - rules.get().overdueMs();
    }

    @Override
    public void tick() {
        parts.dispatcher.run(this::updateAlarms, _ -> {});
    }

    private void updateAlarms() {
        parts.alarms.replace(
                OVERDUE_ALARM,
                state
                        .overdue()
                        .count(overdueBeforeMs(), rules.get().timeoutMs())
                        .entrySet()
                        .stream()
                        .map(each -> overdueAlarm(each.getKey(), each.getValue()))
                        .toList());
        setAside.updateAlarm();
    }

    private static ReplicaAlarm overdueAlarm(String producerGroup, long count) {
        return new ReplicaAlarm(
                OVERDUE_ALARM,
                producerGroup,
                count,
                "Producer group %s has not reported the outcome of %d transactions. Start or repair its producers, or see 'waystation transaction list'."
                        .formatted(producerGroup, count));
    }
}
