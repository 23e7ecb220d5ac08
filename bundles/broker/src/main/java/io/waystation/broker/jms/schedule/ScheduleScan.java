package io.waystation.broker.jms.schedule;

import io.waystation.broker.jms.queue.WorkBudget;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.CommittedRows;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * One step of a search for scheduled messages, which merges the rows of several subscriptions by
 * their due times. Immutable, so that it can run on any thread.
 *
 * @param fromOrder the sort key at which the search begins among the rows due at {@code fromMs}
 * @param toMs the last due time, inclusive
 * @param only the one message to find, or null for all
 * @param movedId the job id that the one message had before a bridge moved it, or null for all
 */
record ScheduleScan(
        long fromMs,
        long fromOrder,
        long toMs,
        @Nullable JobId only,
        @Nullable String movedId,
        Selector selector,
        int max) {
    private static final int STEP_ROWS = 65_536;
    private static final int STEP_COPIES = 1_024;
    private static final int BUFFERED_ROWS = 4_096;
    private static final int FETCH_ROWS_MIN = 4;
    private static final int FETCH_ROWS_MAX = 256;

    private static final Comparator<Source> ORDER =
            Comparator.<Source>comparingLong(each -> each.rows.getFirst().dueMs())
                    .thenComparingLong(each -> each.rows.getFirst().message().order());

    /** A message with its envelope, less the body. */
    record Match(JmsFields headers, List<Copy> copies) {}

    /** The matches in order, and the row at which the next step begins; null at the end. */
    record Result(List<Match> matches, @Nullable Copy next) {}

    Result run(CommittedRows committed, List<Long> subscriptions) {
        int fetched =
                Math.clamp(
                        BUFFERED_ROWS / Math.max(1, subscriptions.size()),
                        FETCH_ROWS_MIN,
                        FETCH_ROWS_MAX);
        Queue<Source> sources = new PriorityQueue<>(ORDER);
        for (long subscription : subscriptions) {
            Source source = new Source(committed, subscription, fetched);
            if (source.fetch(fromMs, fromOrder)) {
                sources.add(source);
            }
        }
        try (CommittedRows.Headers headers = committed.openHeaders()) {
            return merge(sources, headers);
        }
    }

    /** The copies of a send have consecutive sort keys, and a step never ends among them. */
    private Result merge(Queue<Source> sources, CommittedRows.Headers headers) {
        Map<JobId, Match> matches = new LinkedHashMap<>();
        WorkBudget budget = new WorkBudget();
        JobId current = null;
        JmsFields selected = null;
        int copies = 0;
        for (int rows = 0; !sources.isEmpty(); rows++) {
            Source source = sources.remove();
            Copy copy = source.rows.removeFirst();
            if (!copy.id().equals(current)) {
                if (rows >= STEP_ROWS
                        || copies >= STEP_COPIES
                        || matches.size() >= max
                        || budget.isSpent()) {
                    return new Result(List.copyOf(matches.values()), copy);
                }
                current = copy.id();
                selected =
                        only == null || only.equals(current) ? select(copy, headers, budget) : null;
            }
            if (selected != null && copy.isScheduledBySender(selected)) {
                JmsFields known = selected;
                matches.computeIfAbsent(copy.id(), _ -> new Match(known, new ArrayList<>(1)))
                        .copies
                        .add(copy);
                copies++;
            }
            if (!source.rows.isEmpty() || source.fetch(copy.dueMs(), copy.message().order() + 1)) {
                sources.add(source);
            }
        }
        return new Result(List.copyOf(matches.values()), null);
    }

    /** Returns the headers of a message, unless they are damaged or do not match. */
    private @Nullable JmsFields select(
            Copy copy, CommittedRows.Headers headers, WorkBudget budget) {
        budget.spend(
                Math.min(copy.message().bytes(), JmsProtocol.HEADER_BYTES_MAX)
                        + selector.text().length());
        JmsFields stored = headers.of(copy.message().payload());
        return stored != null && hasMovedId(stored) && selector.matches(stored, 1) ? stored : null;
    }

    /** A bridge makes the job's id the message's. Applications may copy the property. */
    private boolean hasMovedId(JmsFields stored) {
        return movedId == null
                || (movedId.equals(stored.find(JmsField.MESSAGE_ID))
                        && movedId.equals(
                                stored.get(JmsField.PROPERTIES, Map.of()).get("scheduledJobId")));
    }

    /** The next rows of one subscription. */
    private final class Source {
        final Deque<Copy> rows = new ArrayDeque<>();
        private final CommittedRows committed;
        private final long subscription;
        private final int fetched;

        Source(CommittedRows committed, long subscription, int fetched) {
            this.committed = committed;
            this.subscription = subscription;
            this.fetched = fetched;
        }

        /** Reads the rows from a position on, and returns whether there are any. */
        boolean fetch(long dueMs, long order) {
            committed
                    .scan(
                            Table.SCHEDULED.key(subscription),
                            Table.SCHEDULED.key(subscription, dueMs, order),
                            fetched)
                    .stream()
                    .map(Copy::read)
                    .takeWhile(copy -> copy.dueMs() <= toMs)
                    .forEach(rows::add);
            return !rows.isEmpty();
        }
    }
}
