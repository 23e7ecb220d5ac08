package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.format.StoredMessageDecoder;
import io.waystation.broker.group.pending.OpenTransactions;
import io.waystation.broker.group.pending.OpenTransactions.Decision;
import io.waystation.broker.group.pending.OpenTransactions.Item;
import io.waystation.broker.group.pending.OpenTransactions.Page;
import io.waystation.broker.remoting.CallTable;
import io.waystation.internal.call.TransactionCalls;
import io.waystation.internal.call.TransactionCalls.OpenTransaction;
import io.waystation.wire.message.PropertyName;

import java.util.List;
import java.util.Objects;

/** Serves the {@link TransactionCalls}. Thread-safe. */
public record OpenTransactionsProcessor(String group, OpenTransactions transactions) {
    private static final int PROPERTY_CHARS_MAX = 200;

    public void serve(CallTable calls) {
        calls.serve(
                TransactionCalls.LIST,
                (selection, reply) ->
                        transactions.step(selection, Decision.LIST, reply.from(this::listed)));
        calls.serve(
                TransactionCalls.END,
                (end, reply) ->
                        transactions.step(
                                end.selection(),
                                end.commits() ? Decision.COMMIT : Decision.DISCARD,
                                reply.from(OpenTransactionsProcessor::counted)));
    }

    private TransactionCalls.Page listed(Page page) {
        return new TransactionCalls.Page(
                page.items().size(),
                page.items().stream()
                        .limit(TransactionCalls.LISTED_MAX)
                        .map(this::describe)
                        .toList(),
                page.next());
    }

    private static TransactionCalls.Page counted(Page page) {
        return new TransactionCalls.Page(page.items().size(), List.of(), page.next());
    }

    private OpenTransaction describe(Item item) {
        return new OpenTransaction(
                group + ":" + item.position(),
                item.state(),
                item.producerGroup(),
                item.content().topic(),
                property(item, PropertyName.UNIQ_KEY),
                property(item, PropertyName.KEYS),
                item.content().draft().bornTimeMs());
    }

    private static String property(Item item, String name) {
        String value =
                Objects.requireNonNullElse(StoredMessageDecoder.property(item.message(), name), "");
        return value.length() > PROPERTY_CHARS_MAX
                ? value.substring(0, PROPERTY_CHARS_MAX) + "..."
                : value;
    }
}
