package io.waystation.broker.group.undelete;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.DeletionLog;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.group.metadata.TopicListener;
import io.waystation.broker.group.metadata.TopicWriter;
import io.waystation.broker.group.pop.PopCommands;
import io.waystation.broker.group.produce.SendWriter;
import io.waystation.broker.group.retention.ClockGuard;
import io.waystation.broker.group.retention.Purges;
import io.waystation.broker.group.state.DeletionState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Drives the restorations on the master, one step at a time, and makes deletions final when their
 * time is over. Confined to the group's executor, except for the {@link UndeleteCommands}.
 */
public final class UndeleteService implements UndeleteCommands, GroupFeature {

    private static final Logger LOG = LoggerFactory.getLogger(UndeleteService.class);

    static final int DELETIONS_MAX = 10_000;
    private static final int OFFSETS_MAX = 250_000;

    private final Parts parts;
    private final DeletionState state;
    private final Restorer restorer;
    private final ClockGuard clockGuard;
    private final CommandDispatcher dispatcher;
    private final Map<Long, Text> problems = new HashMap<>();

    /** The ids of the deletions that wait for their next step. The first one's may be running. */
    private final Set<Long> due = new LinkedHashSet<>();

    private @Nullable StepOutcome running;

    /**
     * The components of the group that a restoration depends on.
     *
     * @param beforeFinal receives a topic whose messages are about to be lost for good
     */
    public record Parts(
            GroupView view,
            Overlay overlay,
            BatchPipeline pipeline,
            DeletionLog log,
            TopicWriter topics,
            SendWriter sends,
            ResetLog resets,
            PopCommands pops,
            TopicListener listener,
            Consumer<TopicSettings> beforeFinal,
            Purges purges) {}

    public UndeleteService(
            Parts parts, NodeClock clock, ClockGuard clockGuard, CommandDispatcher dispatcher) {
        this.parts = parts;
        this.state = parts.view.deletions();
        this.restorer = new Restorer(parts, clock, dispatcher);
        this.clockGuard = clockGuard;
        this.dispatcher = dispatcher;
    }

    @Override
    public void list(Reply<Listing> reply) {
        dispatcher.post(
                () ->
                        reply.done(
                                new Listing(
                                        Deletion.WINDOW_MS,
                                        parts.purges.canBeUndone(),
                                        families().values().stream().map(this::item).toList())),
                reply);
    }

    @Override
    public void undelete(long id, Completion completion) {
        dispatcher.post(() -> begin(id, completion), completion);
    }

    @Override
    public void tick() {
        if (!state.all().isEmpty()) {
            dispatcher.run(
                    () -> {
                        expire();
                        resume();
                    },
                    _ -> {});
        }
    }

    private Map<Long, List<Deletion>> families() {
        return Companions.group(
                state.all().values().stream()
                        .filter(each -> each.phase() != Deletion.Phase.RESTORED)
                        .toList());
    }

    private Item item(List<Deletion> family) {
        return new Item(
                family.getFirst(), problems.getOrDefault(family.getFirst().id(), Text.EMPTY));
    }

    private void begin(long id, Completion completion) {
        BatchBuilder batch = parts.pipeline.open(0);
        Refusal refusal = validate(parts.overlay.deletion(id));
        if (refusal != null) {
            completion.refused(refusal);
            return;
        }
        for (Deletion applied : families().getOrDefault(id, List.of())) {
            Deletion latest = parts.overlay.deletion(applied.id());
            if (latest != null && latest.phase() == Deletion.Phase.DELETED) {
                parts.log.put(batch, latest.restoring(latest.subject()));
            }
        }
        parts.pipeline.complete(
                new Step(
                        dispatcher,
                        () -> {
                            resume();
                            completion.committed();
                        },
                        completion));
    }

    private @Nullable Refusal validate(@Nullable Deletion deletion) {
        if (deletion == null) {
            return new Refusal(
                    Refusal.Reason.OVER,
                    Text.of("UNDELETE_OVER", "the deletion can no longer be undone"));
        }
        if (deletion.activePurge() != null && isSuperseded(deletion)) {
            return new Refusal(
                    Refusal.Reason.INVALID,
                    Text.of(
                            "UNDELETE_SUPERSEDED",
                            "undo the topic's later purge or deletion first"));
        }
        TopicSettings topic = deletion.deletedTopic();
        return topic != null && parts.overlay.topic(topic.name()) == null
                ? parts.topics.checkNewTopic(topic.name())
                : null;
    }

    private boolean isSuperseded(Deletion purge) {
        String name = purge.subject().name();
        TopicSettings topic = parts.overlay.topic(name);
        return topic == null
                || purge.topicNumbers().noneMatch(number -> number == topic.number())
                || state.all().tailMap(purge.id(), false).values().stream()
                        .map(Deletion::activePurge)
                        .anyMatch(
                                later -> later != null && later.topic().number() == topic.number());
    }

    private void resume() {
        // Newest first: companions precede their owner, and older messages end up in front.
        state.all().descendingMap().values().stream()
                .filter(each -> each.phase() == Deletion.Phase.RESTORING)
                .forEach(each -> due.add(each.id()));
        runNext();
    }

    private void runNext() {
        while (running == null && !due.isEmpty()) {
            long id = due.iterator().next();
            Deletion deletion = parts.overlay.deletion(id);
            // A step builds only on applied progress, which cannot be rolled back.
            if (deletion != null
                    && deletion.phase() == Deletion.Phase.RESTORING
                    && deletion.equals(state.all().get(id))) {
                StepOutcome outcome = new StepOutcome(id);
                running = outcome;
                dispatcher.run(() -> restorer.advance(deletion, outcome), outcome);
            } else {
                due.remove(id);
            }
        }
    }

    /** Removes the deletions whose time is over, and the oldest ones beyond the limits. */
    private void expire() {
        long nowMs = clockGuard.poll();
        int count = 0;
        long offsets = 0;
        for (long id : state.all().descendingKeySet()) {
            Deletion deletion = parts.overlay.deletion(id);
            if (deletion == null || deletion.phase() == Deletion.Phase.RESTORING) {
                continue;
            }
            count++;
            offsets += deletion.subject().offsets().size();
            if (count > DELETIONS_MAX || offsets > OFFSETS_MAX) {
                LOG.warn(
                        "{} can no longer be undeleted: a broker group keeps at most {} deletions"
                                + " with {} offsets",
                        deletion.subject().name(),
                        DELETIONS_MAX,
                        OFFSETS_MAX);
                makeFinal(deletion);
            } else if (!clockGuard.isPaused() && nowMs - deletion.timeMs() >= Deletion.WINDOW_MS) {
                makeFinal(deletion);
            }
        }
    }

    private void makeFinal(Deletion deletion) {
        TopicSettings topic = deletion.deletedTopic();
        if (topic != null && deletion.phase() == Deletion.Phase.DELETED) {
            if (isReceiving(topic)) {
                // Scheduled messages that are just being delivered could not be counted yet.
                return;
            }
            parts.beforeFinal.accept(topic);
        }
        parts.purges.release(deletion);
        parts.log.remove(deletion.id());
    }

    private boolean isReceiving(TopicSettings topic) {
        return IntStream.range(0, topic.queues())
                .mapToLong(topic::queue)
                .anyMatch(queue ->
                        parts.overlay.nextOffset(queue) > parts.view.queue(queue).nextOffset());
    }

    /** Ends a step. After a failure, the other deletions go first and the next tick retries. */
    private final class StepOutcome implements Completion {
        private final long id;

        StepOutcome(long id) {
            this.id = id;
        }

        @Override
        public void committed() {
            problems.remove(id);
            end();
        }

        @Override
        public void refused(Refusal refusal) {
            Text problem = Text.decode(refusal.text(), refusal.codes());
            if (!problem.equals(problems.put(id, problem))) {
                LOG.warn("Failed to undo deletion {}; will retry: {}", id, refusal.text());
            }
            due.remove(id);
            end();
        }

        private void end() {
            if (running == this) {
                running = null;
                parts.sends.resume();
                dispatcher.post(
                        () -> {
                            parts.sends.applied();
                            runNext();
                        },
                        _ -> {});
            }
        }
    }
}
