package io.waystation.broker.group;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;

import org.jspecify.annotations.Nullable;

import java.util.function.LongConsumer;

/**
 * Notifies a listener of the queues to which a committed record has added messages. Confined to the
 * group's executor.
 */
final class ArrivalNotifier {
    private final LongConsumer listener;

    /**
     * Creates a notifier.
     *
     * @param listener called with the identifier of each queue that has new messages
     */
    ArrivalNotifier(LongConsumer listener) {
        this.listener = listener;
    }

    /**
     * Notifies the listener of each queue to which the record has added messages.
     *
     * @param queues the identifiers of those queues if already known, or null to read them from the
     *     record
     */
    void notifyQueues(BatchRecord record, long @Nullable [] queues) {
        if (queues != null) {
            for (long queue : queues) {
                listener.accept(queue);
            }
        } else if (record.contains(EntryKind.MESSAGE)) {
            notifyFromEntries(record.entries());
        }
    }

    private void notifyFromEntries(BatchRecord.Entries entries) {
        long last = 0;
        boolean isFirst = true;
        while (entries.next()) {
            if (entries.kind() != EntryKind.MESSAGE) {
                continue;
            }
            long queue = MessageEntry.queue(entries);
            if (isFirst || queue != last) {
                listener.accept(queue);
            }
            isFirst = false;
            last = queue;
        }
    }
}
