package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.group.undelete.UndeleteCommands;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.net.RemotingChannel;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Handles {@link WaystationRequestCode#LIST_DELETED} and {@link WaystationRequestCode#UNDELETE}.
 * Thread-safe.
 */
public record UndeleteProcessor(
        BrokerContext context, UndeleteCommands commands, StorageGuard storage) {

    public void undelete(RemotingChannel channel, RemotingCommand request) {
        commands.undelete(request.requiredLong("position"), Refusals.responder(channel, request));
    }

    public void list(RemotingChannel channel, RemotingCommand request) {
        commands.list(
                new Reply<>() {
                    @Override
                    public void done(UndeleteCommands.Listing listing) {
                        // This runs on the group's executor, which owns these counts.
                        Map<Long, Long> pending = new HashMap<>();
                        listing.items().stream()
                                .map(UndeleteCommands.Item::deletion)
                                .filter(each -> each.subject() instanceof Deletion.OfTopic)
                                .forEach(each ->
                                        pending.put(
                                                each.id(),
                                                storage.pendingWithoutTopic(
                                                        each.subject().name())));
                        context.read(
                                channel,
                                request,
                                () ->
                                        channel.respond(
                                                request.response(ResponseCode.SUCCESS)
                                                        .withBody(encode(listing, pending))));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        channel.respond(Refusals.response(request, refusal));
                    }
                });
    }

    private byte[] encode(UndeleteCommands.Listing listing, Map<Long, Long> pending) {
        Map<String, String> table = new LinkedHashMap<>();
        table.put("windowMs", Long.toString(listing.windowMs()));
        listing.items()
                .forEach(item ->
                        table.put(
                                Long.toString(item.deletion().id()),
                                describe(item, pending.getOrDefault(item.deletion().id(), 0L))));
        return TextTable.encode(table);
    }

    private String describe(UndeleteCommands.Item item, long pending) {
        Deletion deletion = item.deletion();
        String name = deletion.subject().name();
        boolean isTopic = deletion.subject() instanceof Deletion.OfTopic;
        return String.join(
                " ",
                isTopic ? "TOPIC" : "GROUP",
                name,
                Long.toString(deletion.timeMs()),
                Long.toString(deletion.timeMs() + Deletion.WINDOW_MS),
                Long.toString(messages(deletion.subject()) + pending),
                Boolean.toString(
                        isTopic
                                ? context.view().topic(name) != null
                                : context.view().group(name) != null),
                Boolean.toString(deletion.phase() == Deletion.Phase.RESTORING),
                item.problem());
    }

    /** Counts the stored messages of a topic, or those that a consumer group has not read. */
    private long messages(Deletion.Subject subject) {
        return subject.firstOffsets(context.view().queues()::ids).entrySet().stream()
                .mapToLong(each -> {
                    QueueIndex queue = context.view().queue(each.getKey());
                    long from = Math.max(each.getValue(), queue.minOffset());
                    return Math.max(0, queue.nextOffset() - from - queue.holesFrom(from));
                })
                .sum();
    }
}
