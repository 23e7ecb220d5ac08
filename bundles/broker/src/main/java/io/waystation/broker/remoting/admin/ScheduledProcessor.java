package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.pending.ScheduledMessages;
import io.waystation.broker.group.pending.ScheduledMessages.Item;
import io.waystation.broker.group.pending.ScheduledMessages.Page;
import io.waystation.broker.remoting.CallTable;
import io.waystation.internal.call.ScheduledCalls;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** Serves the {@link ScheduledCalls}. Thread-safe. */
public record ScheduledProcessor(String group, ScheduledMessages messages) {
    private static final int ID_CHARS_MAX = 128;

    public void serve(CallTable calls) {
        calls.serve(
                ScheduledCalls.LIST, (scan, reply) -> step(scan, null, reply.from(this::listed)));
        calls.serve(
                ScheduledCalls.DISCARD,
                (discard, reply) ->
                        step(
                                discard.scan(),
                                discard.user(),
                                reply.from(ScheduledProcessor::discarded)));
    }

    private void step(ScheduledCalls.Scan scan, @Nullable String discardedBy, Reply<Page> reply) {
        messages.step(scan.topic(), scan.from(), scan.to(), discardedBy, reply);
    }

    private ScheduledCalls.Page listed(Page page) {
        return new ScheduledCalls.Page(
                page.items().stream().limit(ScheduledCalls.LISTED_MAX).map(this::describe).toList(),
                page.next(),
                page.total().scheduled(),
                page.total().scheduledBytes(),
                page.isCounted(),
                page.logEnd());
    }

    private static ScheduledCalls.Step discarded(Page page) {
        long bytes = page.items().stream().mapToLong(item -> item.message().remaining()).sum();
        return new ScheduledCalls.Step(page.items().size(), bytes, page.next());
    }

    private ScheduledCalls.Message describe(Item item) {
        StoredMessage message = new StoredMessage().wrap(item.message(), 0);
        String id = Objects.requireNonNullElse(message.property(PropertyName.UNIQ_KEY), "");
        return new ScheduledCalls.Message(
                group,
                id.length() > ID_CHARS_MAX ? "" : id.replaceAll("[^!-~]", "?"),
                item.due().timeMs(),
                message.storeTimestamp(),
                item.message().remaining());
    }
}
