package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.ReclaimEntry;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.DeletionLog;
import io.waystation.broker.group.state.Overlay;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Writes the purges of topics. One that can be undone only hides its messages, and raises the first
 * offsets of their queues when it becomes final. Used on the group's executor.
 */
public final class Purges {
    private final RetentionService.Parts parts;
    private final Undo undo;
    private final RetentionWriter writer;
    private final BooleanSupplier isSpaceNeeded;

    /** What a purge needs so that it can be undone. */
    public record Undo(DeletionLog log, Overlay overlay, BooleanSupplier isEverySiteAtLevel7) {}

    Purges(RetentionService.Parts parts, RetentionWriter writer, BooleanSupplier isSpaceNeeded) {
        this.isSpaceNeeded = isSpaceNeeded;
        this.parts = parts;
        this.undo = parts.undo();
        this.writer = writer;
    }

    /** Returns whether a purge that is made now could be undone. */
    public boolean canBeUndone() {
        return undo.isEverySiteAtLevel7.getAsBoolean() && !isSpaceNeeded();
    }

    /** Returns whether the disk or the group's size limit leaves no room for purged messages. */
    public boolean isSpaceNeeded() {
        return isSpaceNeeded.getAsBoolean();
    }

    /** Deletes what a purge hides. The caller then removes the deletion. */
    public void release(Deletion deletion) {
        Deletion.OfPurge purge = deletion.activePurge();
        if (purge != null) {
            writer.write(new ReclaimEntry(0, deletion.id(), purge.ends()));
        }
    }

    /** Returns the consumer groups that have an applied position in a topic. */
    public List<String> readers(TopicSettings topic) {
        return undo.overlay.consumerGroups(topic).stream()
                .filter(group -> parts.view().queues().isReader(group, topic))
                .toList();
    }

    /** Writes a purge. If it is permanent, so are the topic's earlier ones. */
    void write(TopicSettings topic, RetentionPlan plan, boolean isPermanent) {
        Deletion.OfPurge purge = describe(topic, plan.cuts().firstOffsets);
        if (isPermanent || !canBeUndone() || !DeletionLog.canKeep(purge)) {
            makeFinal(
                    active().filter(each ->
                                    each.topicNumbers()
                                            .anyMatch(number -> number == topic.number()))
                            .toList());
            writer.write(plan);
        } else if (plan.deletes()) {
            int length = Deletion.lengthMax(purge);
            writer.write(plan, length, () -> undo.log.keep(parts.pipeline().open(length), purge));
        }
    }

    /** Makes all purges final, because their space is needed. Returns whether there were any. */
    boolean releaseSpace() {
        List<Deletion> all = active().toList();
        makeFinal(all);
        return !all.isEmpty();
    }

    /** Keeps the log from being trimmed past the hidden messages, which no cutoff sees. */
    long firstNeeded(long wantedPosition, boolean isDiskPressure) {
        return isDiskPressure
                ? wantedPosition
                : parts.view().deletions().all().values().stream()
                        .filter(each -> each.activePurge() != null)
                        .mapToLong(Deletion::heldPosition)
                        .reduce(wantedPosition, Math::min);
    }

    private Stream<Deletion> active() {
        return parts.view().deletions().all().keySet().stream()
                .map(undo.overlay::deletion)
                .filter(Objects::nonNull)
                .filter(each -> each.activePurge() != null);
    }

    private void makeFinal(List<Deletion> purges) {
        for (Deletion each : purges) {
            release(each);
            undo.log.remove(each.id());
        }
    }

    private Deletion.OfPurge describe(TopicSettings topic, Map<Long, Long> ends) {
        Map<Long, Long> starts = new TreeMap<>();
        ends.keySet().forEach(queue -> starts.put(queue, parts.view().queue(queue).minOffset()));
        Map<String, Map<Long, Long>> readers = new TreeMap<>();
        for (String group : readers(topic)) {
            Map<Long, Long> offsets = new TreeMap<>();
            ends.forEach((queue, end) -> {
                long unread = parts.view().queues().firstUnread(group, topic, queue.intValue());
                if (unread < end) {
                    offsets.put(queue, unread);
                }
            });
            readers.put(group, offsets);
        }
        return new Deletion.OfPurge(topic, starts, ends, readers);
    }
}
