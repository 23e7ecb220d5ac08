package io.waystation.management.messaging.browse;

import io.waystation.client.LossConsent;
import io.waystation.client.UnreadMessages;
import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.internal.call.DeadLetterCalls.Count;
import io.waystation.internal.call.DeadLetterCalls.Counts;
import io.waystation.internal.call.None;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Omissions.Tracked;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.wire.message.Names;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts and discards dead letters, and redelivers them to the consumer group that failed them, on
 * behalf of one user. Thread-safe; calls block.
 */
public final class DeadLetters {

    public static final Action REDELIVER_DEAD_LETTERS =
            Action.of("REDELIVER_DEAD_LETTERS", Role.OPERATOR).previewedBy(Role.OPERATOR).byName();
    public static final Action DISCARD_DEAD_LETTERS =
            Action.of("DISCARD_DEAD_LETTERS", Role.OPERATOR).previewedBy(Role.OPERATOR).byName();

    private final ActionContext context;
    private final Cluster cluster;

    /**
     * The dead letters of a group, and how many of them are not processed yet. Both are lower
     * bounds unless the count {@code isComplete}.
     */
    public record GroupCount(String group, long total, long pending, boolean isComplete) {}

    /** The number of pending dead letters that were discarded, or would be. */
    public record Discard(long discarded) {}

    public DeadLetters(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** Returns the groups that have dead letters, by name. It takes one request to each master. */
    @Endpoint(
            route = "GET /dead-letters",
            action = "SEE_GROUPS",
            summary = "Counts the dead letters of every consumer group that has any")
    public List<GroupCount> counts() {
        return context.list(
                ConsumerGroups.SEE_GROUPS, count -> Resource.group(count.group()), this::countAll);
    }

    private List<GroupCount> countAll() {
        Tracked<Map<String, Counts>> known =
                Omissions.track(() -> cluster.query(DeadLetterCalls.COUNT, None.NONE));
        Map<String, Count> sums = new TreeMap<>();
        for (Counts counts : known.value().values()) {
            counts.byGroup().forEach((group, count) -> sums.merge(group, count, Count::plus));
        }
        return sums.entrySet().stream()
                .filter(each -> each.getValue().total() > 0)
                .map(each ->
                        new GroupCount(
                                each.getKey(),
                                each.getValue().total(),
                                each.getValue().pending(),
                                known.isComplete()))
                .toList();
    }

    private RedeliveryRun prepare(String group, DeadLetterSelection selection) {
        DeadLetterMarks marks = marks(group, selection);
        if (selection.all()) {
            marks.requireAll();
        }
        return new RedeliveryRun(marks, selection);
    }

    private DeadLetterMarks marks(String group, DeadLetterSelection selection) {
        if (selection.positions().isEmpty()) {
            cluster.awaitMasters();
        }
        if (cluster.groups().stream().noneMatch(each -> each.name().equals(group))) {
            cluster.brokerGroups().confirmAbsent(group);
            throw ManagementException.notFound("group", group);
        }
        return new DeadLetterMarks(cluster, group);
    }

    /** Returns what {@link #redeliver} would do now. */
    public Redelivery preview(String group, DeadLetterSelection selection) {
        return context.on(Resource.group(group))
                .preview(REDELIVER_DEAD_LETTERS, () -> prepare(group, selection).preview());
    }

    /**
     * Delivers dead letters again, to their group only and as first attempts. They are kept.
     *
     * @throws ManagementException INVALID if the group's members cannot receive them; FAILED if a
     *     broker fails, in which case a repeat delivers the rest
     */
    public Redelivery redeliver(
            String group, DeadLetterSelection selection, BulkResend.Progress progress) {
        return context.on(Resource.group(group))
                .apply(
                        REDELIVER_DEAD_LETTERS,
                        new Change(group, "", selection.describe()),
                        () -> prepare(group, selection).apply(progress));
    }

    @Endpoint(
            route = "POST /groups/{name}/dead-letters/redeliver",
            action = "REDELIVER_DEAD_LETTERS",
            summary =
                    "Redelivers all pending or the selected dead letters to this group only; a"
                            + " position is brokerGroup/queue/offset")
    Redelivery redeliverOrPreview(
            String group,
            @Default("false") boolean all,
            @Default("") List<String> ids,
            @Default("") List<String> positions,
            @Default("false") boolean again,
            @Default("false") boolean preview) {
        DeadLetterSelection selection = new DeadLetterSelection(all, ids, positions, again);
        return preview ? preview(group, selection) : redeliver(group, selection, (_, _) -> true);
    }

    /** Returns what {@link #discard} would do now. */
    public Discard previewDiscard(String group, DeadLetterSelection selection) {
        return context.on(Resource.group(group))
                .preview(DISCARD_DEAD_LETTERS, () -> discard(group, selection, true, false));
    }

    /** Marks dead letters as processed without delivering them. Retention deletes them later. */
    public Discard discard(String group, DeadLetterSelection selection, boolean acceptLoss) {
        return context.on(Resource.group(group))
                .apply(
                        DISCARD_DEAD_LETTERS,
                        new Change(group, "", selection.describe()),
                        () -> discard(group, selection, false, acceptLoss));
    }

    private Discard discard(
            String group, DeadLetterSelection selection, boolean isPreview, boolean acceptLoss) {
        DeadLetterMarks marks = marks(group, selection);
        List<QueueRange> pending = marks.pendingIn(selection.resolve(marks));
        Discard result = new Discard(marks.count(pending));
        LossConsent.of(isPreview || acceptLoss)
                .require(() -> UnreadMessages.of(Names.dlqTopic(group), result.discarded()));
        if (!isPreview) {
            pending.forEach(marks::mark);
        }
        return result;
    }

    @Endpoint(
            route = "POST /groups/{name}/dead-letters/discard",
            action = "DISCARD_DEAD_LETTERS",
            summary = "Marks all pending or the selected dead letters as processed")
    Discard discardOrPreview(
            String group,
            @Default("false") boolean all,
            @Default("") List<String> ids,
            @Default("") List<String> positions,
            @Default("false") boolean preview,
            @Default("false") boolean acceptLoss) {
        DeadLetterSelection selection = new DeadLetterSelection(all, ids, positions, false);
        return preview ? previewDiscard(group, selection) : discard(group, selection, acceptLoss);
    }
}
