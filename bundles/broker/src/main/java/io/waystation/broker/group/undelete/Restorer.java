package io.waystation.broker.group.undelete;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.CompletionBarrier;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.text.Text;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Restores a deleted topic or consumer group in steps, each of which a later master can repeat.
 * Confined to the group's executor.
 *
 * <p>A topic returns under its old number, and so with its messages and offsets. If a
 * <em>successor</em> has taken its name, the successor stays in service while its messages are
 * appended to the old queues. The record that copies the last of them also moves the name.
 */
final class Restorer {

    private final UndeleteService.Parts parts;
    private final GroupView view;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final NodeClock clock;
    private final CommandDispatcher dispatcher;

    Restorer(UndeleteService.Parts parts, NodeClock clock, CommandDispatcher dispatcher) {
        this.parts = parts;
        this.view = parts.view();
        this.overlay = parts.overlay();
        this.pipeline = parts.pipeline();
        this.clock = clock;
        this.dispatcher = dispatcher;
    }

    /** Does a bounded part of the work. Call it again until the deletion is restored. */
    void advance(Deletion deletion, Completion outcome) {
        switch (deletion.subject()) {
            case Deletion.OfGroup group -> restoreGroup(deletion, group, outcome);
            case Deletion.OfTopic topic -> advanceTopic(deletion, topic, outcome);
            case Deletion.OfPurge purge -> restorePurge(deletion, purge, outcome);
        }
    }

    /** The messages are visible again in this phase, so only their readers have to return. */
    private void restorePurge(Deletion deletion, Deletion.OfPurge purge, Completion outcome) {
        Map<String, Map<Long, Long>> readers = new TreeMap<>();
        // The offset of a group that began to read later says nothing about these messages.
        parts.purges()
                .readers(purge.topic())
                .forEach(group ->
                        readers.put(group, purge.readers().getOrDefault(group, purge.offsets())));
        readers.values().removeIf(Map::isEmpty);
        Completion barrier =
                new CompletionBarrier(
                        1 + readers.size(), then(() -> finish(deletion, outcome), outcome));
        readers.forEach((group, offsets) -> reset(group, offsets, barrier));
        barrier.committed();
    }

    private void finish(Deletion deletion, Completion outcome) {
        parts.log().put(open(deletion), deletion.restored(clock.wallMs()));
        pipeline.complete(outcome);
    }

    private void restoreGroup(Deletion deletion, Deletion.OfGroup group, Completion outcome) {
        Runnable finish = () -> finish(deletion, outcome);
        // The settings come last, so that no consumer finds the group without its offsets.
        Runnable create = () -> parts.topics().putGroup(group.settings(), then(finish, outcome));
        Completion barrier = new CompletionBarrier(1 + group.modes().size(), then(create, outcome));
        group.modes().forEach(mode -> parts.pops().putRequestMode(mode, barrier));
        reset(group.name(), group.offsets(), barrier);
    }

    private void advanceTopic(Deletion deletion, Deletion.OfTopic topic, Completion outcome) {
        BatchBuilder batch = open(deletion);
        TopicSettings successor = overlay.topic(topic.name());
        if (successor == null) {
            finishTopic(batch, deletion, topic.settings());
            pipeline.complete(outcome);
            return;
        }
        SuccessorCopy copy = new SuccessorCopy(parts, topic, successor);
        if (!copy.isComplete() && parts.sends().isDiskFull()) {
            outcome.refused(
                    new Refusal(
                            Refusal.Reason.DISK_FULL,
                            Text.of("UNDELETE_DISK_FULL", "the disk is almost full")));
            return;
        }
        boolean hasCaughtUp = copy.writeSlice(batch);
        Deletion.OfTopic progress = copy.progress();
        parts.log().put(batch, deletion.restoring(progress));
        pipeline.complete(
                hasCaughtUp
                        ? then(() -> prepareSwitch(deletion, progress, successor, outcome), outcome)
                        : outcome);
    }

    /**
     * Returns the consumers to their offsets in the old queues, in which those of the successor
     * mean nothing. Then waits for the sends in flight, which cannot be read before they are
     * applied.
     */
    private void prepareSwitch(
            Deletion deletion,
            Deletion.OfTopic topic,
            TopicSettings successor,
            Completion outcome) {
        Runnable drain =
                () -> {
                    parts.sends().pause();
                    pipeline.completeAfterCommit(
                            then(() -> trySwitch(deletion, topic, successor, outcome), outcome));
                };
        Set<String> groups = overlay.consumerGroups(topic.settings());
        groups.addAll(overlay.consumerGroups(successor));
        groups.removeIf(group -> !reads(group, topic.settings()) && !reads(group, successor));
        // A consumer that has just started has a position, but has committed no offset yet.
        groups.addAll(parts.listener().subscribers(topic.name()));
        Completion barrier = new CompletionBarrier(1 + groups.size(), then(drain, outcome));
        groups.forEach(group -> reset(group, resumeOffsets(group, topic.settings()), barrier));
        barrier.committed();
    }

    private void trySwitch(
            Deletion deletion,
            Deletion.OfTopic topic,
            TopicSettings successor,
            Completion outcome) {
        BatchBuilder batch = open(deletion);
        if (successor.equals(overlay.topic(topic.name()))) {
            SuccessorCopy copy = new SuccessorCopy(parts, topic, successor);
            if (copy.writeSlice(batch) && copy.isComplete()) {
                finishTopic(batch, deletion, topic.settings());
            } else {
                parts.log().put(batch, deletion.restoring(copy.progress()));
            }
        }
        pipeline.complete(outcome);
    }

    private void finishTopic(BatchBuilder batch, Deletion deletion, TopicSettings topic) {
        parts.topics().write(batch, topic, false);
        parts.log().put(batch, deletion.restored(clock.wallMs()));
    }

    private boolean reads(String group, TopicSettings topic) {
        return IntStream.range(0, topic.readQueues())
                .anyMatch(id -> view.offset(group, topic.queue(id)) >= 0);
    }

    private Map<Long, Long> resumeOffsets(String group, TopicSettings topic) {
        Map<Long, Long> offsets = new TreeMap<>();
        for (int id = 0; id < topic.readQueues(); id++) {
            long queue = topic.queue(id);
            offsets.put(queue, Math.max(view.offset(group, queue), overlay.minOffset(queue)));
        }
        return offsets;
    }

    private void reset(String group, Map<Long, Long> offsets, Completion completion) {
        offsets.forEach((queue, offset) ->
                parts.listener().onRestoringOffset(new ResetLog.Reset(group, queue, offset)));
        parts.resets()
                .begin(
                        group,
                        offsets.keySet().stream().mapToLong(Long::longValue).toArray(),
                        offsets.values().stream().mapToLong(Long::longValue).toArray(),
                        completion);
    }

    private BatchBuilder open(Deletion deletion) {
        return pipeline.open(Deletion.lengthMax(deletion.subject()));
    }

    private Completion then(Runnable next, Completion outcome) {
        return new Step(dispatcher, next, outcome);
    }
}
