package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.CommittedRows;
import io.waystation.broker.jms.store.CommittedRows.Headers;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowSource;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A search for the next messages of a subscription that match a selector. Immutable, so that it can
 * run on any thread.
 *
 * @param skippedGroups the message groups to leave out
 * @param matchesMax the number of matches after which the search stops
 */
record Scan(
        long subscription,
        Position from,
        Selector selector,
        Set<Long> skippedGroups,
        int matchesMax) {
    private static final int PAGE_ROWS = 1024;

    /** A place among a subscription's available or scheduled messages. */
    record Position(boolean isScheduled, long dueMs, long order) {
        static Position available(long order) {
            return new Position(false, 0, order);
        }

        /** Returns the key of a scheduled message's row. */
        byte[] key(long subscription) {
            return Table.SCHEDULED.key(subscription, dueMs, order);
        }

        Position next() {
            return new Position(isScheduled, dueMs, order + 1);
        }
    }

    /**
     * A message that was found.
     *
     * @param isCertain false if the selector could not be evaluated, because the payload was
     *     unreadable
     */
    record Match(Position position, QueuedMessage message, boolean isCertain) {
        static Match available(QueuedMessage message) {
            return new Match(Position.available(message.order()), message, true);
        }
    }

    /**
     * The matches in order.
     *
     * @param next where to continue, or null if the end was reached
     */
    record Result(List<Match> matches, @Nullable Position next) {}

    /** Returns whether the search needs nothing but the rows that it returns. */
    boolean takesEverything() {
        return selector.matchesAll() && skippedGroups.isEmpty();
    }

    /** Returns up to {@code limit} messages from a position on, whether or not they match. */
    List<Match> page(RowSource rows, Position start, int limit) {
        List<Match> page = new ArrayList<>();
        if (start.isScheduled) {
            for (Row row :
                    rows.scan(Table.SCHEDULED.key(subscription), start.key(subscription), limit)) {
                QueuedMessage message = QueuedMessage.read(row);
                page.add(
                        new Match(
                                new Position(true, row.keyPart(1), message.order()),
                                message,
                                true));
            }
        } else {
            AvailableMessages.read(rows, subscription, start.order, limit)
                    .forEach(message -> page.add(Match.available(message)));
        }
        return page;
    }

    /** Examines every message, until the budget is spent. */
    Result walk(CommittedRows rows, Headers headers, WorkBudget budget) {
        List<Match> matches = new ArrayList<>();
        Position next = from;
        List<Match> page;
        do {
            page = page(rows, next, PAGE_ROWS);
            for (Match candidate : page) {
                if (budget.isSpent() || matches.size() >= matchesMax) {
                    return new Result(matches, next);
                }
                next = candidate.position.next();
                examine(candidate, headers, budget, matches);
            }
        } while (page.size() == PAGE_ROWS);
        return new Result(matches, null);
    }

    /** Examines the available messages that the index lists under the selector's keys. */
    Result lookUp(CommittedRows rows, Headers headers, WorkBudget budget) {
        IndexLookup lookup = new IndexLookup(rows, subscription, selector, from.order);
        List<Match> matches = new ArrayList<>();
        while (lookup.hasNext() && !budget.isSpent() && matches.size() < matchesMax) {
            QueuedMessage message = lookup.next();
            if (message == null) {
                budget.spend(0);
            } else {
                examine(Match.available(message), headers, budget, matches);
            }
        }
        long next = lookup.position();
        return new Result(matches, next == Cursor.END ? null : Position.available(next));
    }

    private void examine(Match candidate, Headers headers, WorkBudget budget, List<Match> matches) {
        QueuedMessage message = candidate.message;
        if (skippedGroups.contains(message.group()) || !selector.mayMatch(message.keys())) {
            budget.spend(0);
        } else if (selector.matchesAll()) {
            budget.spend(0);
            matches.add(candidate);
        } else {
            // A long selector can cost more than reading the message.
            budget.spend(
                    Math.min(message.bytes(), JmsProtocol.CHUNK_BYTES_MAX)
                            + selector.text().length());
            JmsFields stored = headers.of(message.payload());
            if (stored == null) {
                matches.add(new Match(candidate.position, message, false));
            } else if (selector.matches(message.amend(stored), message.deliveryCount())) {
                matches.add(candidate);
            }
        }
    }
}
