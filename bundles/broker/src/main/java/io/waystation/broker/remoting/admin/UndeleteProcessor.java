package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.group.undelete.UndeleteCommands;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.Responder;
import io.waystation.internal.call.DeletedObject;
import io.waystation.internal.call.DeletionCalls;
import io.waystation.internal.call.DeletionCalls.Deletions;
import io.waystation.internal.call.None;
import io.waystation.internal.store.QueueIndex;

import java.util.ArrayList;
import java.util.List;

/** Serves the {@link DeletionCalls}. Thread-safe. */
public record UndeleteProcessor(
        BrokerContext context, UndeleteCommands commands, StorageGuard storage) {
    public void serve(CallTable calls) {
        calls.serve(
                DeletionCalls.LIST,
                (_, reply) -> commands.list(reply.after(listing -> list(listing, reply))));
        calls.serve(DeletionCalls.UNDELETE, this::undelete);
    }

    private void undelete(DeletionCalls.Undelete request, Responder<None> reply) {
        if (context.options().topology().isDraining()) {
            throw Refusals.draining(context.group());
        }
        commands.undelete(request.position(), reply.with(None.NONE));
    }

    /** Runs on the group's executor, which owns the counts of pending messages. */
    private void list(UndeleteCommands.Listing listing, Responder<Deletions> reply) {
        List<Long> pending = listing.items().stream().map(this::pending).toList();
        reply.read(() -> {
            List<DeletedObject> objects = new ArrayList<>();
            for (int i = 0; i < pending.size(); i++) {
                objects.add(describe(listing.items().get(i), pending.get(i)));
            }
            reply.done(new Deletions(listing.windowMs(), listing.keepsPurges(), objects));
        });
    }

    private long pending(UndeleteCommands.Item item) {
        return item.deletion().subject() instanceof Deletion.OfTopic topic
                ? storage.pendingWithoutTopic(topic.name())
                : 0;
    }

    private DeletedObject describe(UndeleteCommands.Item item, long pending) {
        Deletion deletion = item.deletion();
        String name = deletion.subject().name();
        boolean isTopic = !(deletion.subject() instanceof Deletion.OfGroup);
        return new DeletedObject(
                DeletedObject.id(context.group(), deletion.id()),
                isTopic ? DeletedObject.Kind.TOPIC : DeletedObject.Kind.GROUP,
                name,
                deletion.phase() == Deletion.Phase.RESTORING
                        ? DeletedObject.State.RESTORING
                        : DeletedObject.State.DELETED,
                deletion.timeMs(),
                deletion.timeMs() + Deletion.WINDOW_MS,
                messages(deletion.subject()) + pending,
                isTopic ? context.view().topic(name) != null : context.view().group(name) != null,
                List.of(context.group()),
                "",
                item.problem(),
                deletion.subject() instanceof Deletion.OfPurge);
    }

    /**
     * Counts the stored messages of a topic or purge, or those that a consumer group has not read.
     */
    private long messages(Deletion.Subject subject) {
        return subject.firstOffsets(context.view().queues()::ids).entrySet().stream()
                .mapToLong(each -> {
                    QueueIndex queue = context.view().queueWithPurged(each.getKey());
                    long from = Math.max(each.getValue(), queue.minOffset());
                    long to =
                            subject instanceof Deletion.OfPurge purge
                                    ? purge.ends().getOrDefault(each.getKey(), from)
                                    : queue.nextOffset();
                    return to <= from ? 0 : to - from - queue.holesFrom(from) + queue.holesFrom(to);
                })
                .sum();
    }
}
