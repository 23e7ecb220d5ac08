package io.waystation.broker.jms.queue;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;

import java.util.OptionalLong;

/**
 * A {@link Table#UNDELETABLE} row.
 *
 * @param holder a destination that no name refers to, with the deleted subscriptions
 * @param subscription the name of a durable subscription that was deleted without its topic; empty
 *     if the whole destination was deleted
 * @param link the RocketMQ topic that the destination was linked to, or an empty string
 * @param purge the id of the purge whose messages the holder's subscriptions have; 0 for a deletion
 */
public record DeletedDestination(
        Destination holder,
        long deletedAtMs,
        String subscription,
        String link,
        boolean isRestoring,
        long purge) {

    static DeletedDestination read(Destination holder, Row row) {
        return new DeletedDestination(
                holder,
                row.number(),
                row.text(),
                row.text(),
                row.flag(),
                row.hasMore() ? row.number() : 0);
    }

    /** Returns until when a row's purge can be undone; empty for a deletion, or during an undo. */
    public static OptionalLong purgedUntil(Row row) {
        long deletedAtMs = row.number();
        String _ = row.text();
        String _ = row.text();
        return !row.flag() && row.hasMore()
                ? OptionalLong.of(deletedAtMs + Deletion.WINDOW_MS)
                : OptionalLong.empty();
    }

    RowWriter toRow() {
        RowWriter row =
                new RowWriter().number(deletedAtMs).text(subscription).text(link).flag(isRestoring);
        return isPurge() ? row.number(purge) : row;
    }

    public boolean isPurge() {
        return purge != 0;
    }

    DeletedDestination restoring(boolean isOn) {
        return new DeletedDestination(holder, deletedAtMs, subscription, link, isOn, purge);
    }

    public long expiresAtMs() {
        return deletedAtMs + Deletion.WINDOW_MS;
    }

    public long messages() {
        return holder.subscriptions.stream().mapToLong(each -> each.counters.depth).sum();
    }
}
