package io.waystation.broker.jms.queue;

import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.jms.queue.SelectorIndex.Progress;
import io.waystation.broker.jms.selector.IndexKeys;
import io.waystation.broker.jms.store.BackgroundReads;
import io.waystation.broker.jms.store.CommittedRows;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Enables the {@link SelectorIndex} when the feature level permits it, and adds the messages that
 * were already waiting, in the background. Until a queue is done, selectors scan it. The progress
 * is stored, so a new master resumes the work.
 */
public final class IndexBackfill {
    private static final int SLICE_ROWS = 1024;

    private final QueueStore store;
    private final Rows rows;
    private final SelectorIndex index;
    private final BackgroundReads reads;
    private final JmsLog log;
    private boolean isReading;

    public IndexBackfill(QueueStore store, BackgroundReads reads, JmsLog log) {
        this.store = store;
        this.rows = store.rows();
        this.index = store.index();
        this.reads = reads;
        this.log = log;
    }

    /** Starts the next slice, unless one is in progress or nothing is left to do. */
    public void resume() {
        if (index.progress() == null) {
            index.advanceTo(new Progress(rows.nextId(), 0, 0));
        }
        Progress progress = index.progress();
        if (progress == null || isReading || progress.subscription() > progress.enabledAt()) {
            return;
        }
        Subscription queue =
                store.catalog().subscriptionsFrom(progress.subscription()).stream()
                        .takeWhile(each -> each.id() < progress.enabledAt())
                        .filter(each -> each.destination().address().isQueue())
                        .filter(each -> each.counters.depth > 0)
                        .findFirst()
                        .orElse(null);
        if (queue == null) {
            index.advanceTo(new Progress(progress.enabledAt(), progress.enabledAt() + 1, 0));
        } else if (!log.isDiskFullFor(0)) {
            long order = queue.id() == progress.subscription() ? progress.order() : 0;
            Progress from = new Progress(progress.enabledAt(), queue.id(), order);
            isReading = true;
            reads.submit(BackgroundReads.Lane.LONG, () -> committed -> read(committed, from));
        }
    }

    /** Computes the keys of the next messages. Runs in the background. */
    private Runnable read(CommittedRows committed, Progress from) {
        long id = from.subscription();
        List<Row> slice =
                committed.scan(
                        Table.AVAILABLE.key(id), Table.AVAILABLE.key(id, from.order()), SLICE_ROWS);
        Map<Long, IndexKeys> found = new LinkedHashMap<>();
        WorkBudget budget = new WorkBudget();
        long order = from.order();
        for (int i = 0; i < slice.size() && !budget.isSpent(); i++) {
            QueuedMessage message = QueuedMessage.read(slice.get(i));
            order = message.order() + 1;
            if (message.keys().isUnknown()) {
                budget.spend(Math.min(message.bytes(), JmsProtocol.CHUNK_BYTES_MAX));
                found.put(message.order(), keysOf(message, committed));
            }
        }
        Progress next =
                slice.size() < SLICE_ROWS && !budget.isSpent()
                        ? new Progress(from.enabledAt(), id + 1, 0)
                        : new Progress(from.enabledAt(), id, order);
        return () -> apply(id, found, next);
    }

    private static IndexKeys keysOf(QueuedMessage message, CommittedRows committed) {
        try (CommittedRows.Headers headers = committed.openHeaders()) {
            JmsFields envelope = headers.of(message.payload());
            return envelope == null ? IndexKeys.UNKNOWN : IndexKeys.of(envelope);
        }
    }

    private void apply(long id, Map<Long, IndexKeys> found, Progress next) {
        Subscription queue = store.catalog().subscription(id);
        if (queue != null) {
            found.forEach((order, keys) -> add(queue, order, keys));
        }
        index.advanceTo(next);
        isReading = false;
        resume();
    }

    private void add(Subscription queue, long order, IndexKeys keys) {
        byte[] key = Table.AVAILABLE.key(queue.id(), order);
        Row row = rows.get(key);
        if (row != null) {
            QueuedMessage before = QueuedMessage.read(row);
            QueuedMessage after = before.withKeys(keys);
            index.remove(queue, before);
            index.add(queue, after);
            rows.put(key, after.writeTo(new RowWriter()));
            queue.cursors.values().forEach(cursor -> cursor.replace(after));
        }
    }
}
