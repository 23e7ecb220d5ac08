package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.queue.Scan.Match;
import io.waystation.broker.jms.queue.Scan.Position;
import io.waystation.broker.jms.queue.Scan.Result;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.BackgroundReads;
import io.waystation.broker.jms.store.BackgroundReads.Lane;
import io.waystation.broker.jms.store.CommittedRows;
import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Rows;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs {@linkplain Scan scans} in the background, through the index where possible, and checks
 * their results against the current rows.
 */
final class Scans {
    /** Each slice waits for a commit before it starts, so those of long scans are larger. */
    private static final int LONG_SLICE_BYTES = 8 << 20;

    private final Rows rows;
    private final Payloads payloads;
    private final AvailableMessages available;
    private final SelectorIndex index;
    private final BackgroundReads reads;

    Scans(
            Rows rows,
            Payloads payloads,
            AvailableMessages available,
            SelectorIndex index,
            BackgroundReads reads) {
        this.rows = rows;
        this.payloads = payloads;
        this.available = available;
        this.index = index;
        this.reads = reads;
    }

    AvailableMessages available() {
        return available;
    }

    SelectorIndex index() {
        return index;
    }

    /** Runs a scan that {@linkplain Scan#takesEverything takes everything} on this thread. */
    Result readNow(Scan scan) {
        Position from = scan.from();
        List<Match> matches =
                from.isScheduled()
                        ? scan.page(rows, from, scan.matchesMax())
                        : available
                                .from(scan.subscription(), from.order(), scan.matchesMax())
                                .stream()
                                .map(Match::available)
                                .toList();
        return new Result(
                matches,
                matches.size() < scan.matchesMax() ? null : matches.getLast().position().next());
    }

    /** Runs the scan of a request. The callback may run before this method returns. */
    void run(Subscription subscription, Scan scan, Consumer<Result> onResult) {
        if (scan.takesEverything()) {
            onResult.accept(readNow(scan));
        } else {
            submit(subscription, scan.selector(), scan.from().order() != 0, () -> scan, onResult);
        }
    }

    /**
     * Queues one slice of a scan.
     *
     * @param isLong whether the slice continues a scan that has not found enough so far
     * @param begin called when the slice starts, and returns null to cancel it. The slice may miss
     *     messages that are added after that call
     * @param onResult receives the matches that are still in their place
     */
    void submit(
            Subscription subscription,
            Selector selector,
            boolean isLong,
            Supplier<@Nullable Scan> begin,
            Consumer<Result> onResult) {
        boolean isIndexed = !selector.requiredKeys().isEmpty() && index.covers(subscription);
        reads.submit(
                isLong ? Lane.LONG : isIndexed ? Lane.LOOKUP : Lane.SHORT,
                () -> {
                    Scan scan = begin.get();
                    return scan == null
                            ? null
                            : read(subscription, scan, isIndexed, isLong, onResult);
                });
    }

    private BackgroundReads.Read read(
            Subscription subscription,
            Scan scan,
            boolean isIndexed,
            boolean isLong,
            Consumer<Result> onResult) {
        return committed -> {
            WorkBudget budget = isLong ? new WorkBudget(LONG_SLICE_BYTES) : new WorkBudget();
            try (CommittedRows.Headers headers = committed.openHeaders()) {
                Result result =
                        isIndexed && !scan.from().isScheduled()
                                ? scan.lookUp(committed, headers, budget)
                                : scan.walk(committed, headers, budget);
                return () -> onResult.accept(verified(subscription, scan, result));
            }
        };
    }

    private Result verified(Subscription subscription, Scan scan, Result result) {
        List<Match> current = new ArrayList<>(result.matches().size());
        for (Match match : result.matches()) {
            QueuedMessage now = find(subscription, match.position());
            if (now != null && isStillMatch(scan.selector(), match, now)) {
                current.add(new Match(match.position(), now, true));
            }
        }
        return new Result(current, result.next());
    }

    private @Nullable QueuedMessage find(Subscription subscription, Position position) {
        if (!position.isScheduled()) {
            return available.find(subscription, position.order());
        }
        Row row = rows.get(position.key(subscription.id()));
        return row == null ? null : QueuedMessage.read(row);
    }

    /** A damaged message matches only the empty selector. */
    private boolean isStillMatch(Selector selector, Match match, QueuedMessage now) {
        // A selector can test the delivery count, which may have changed during the scan.
        if (match.isCertain() && match.message().failures() == now.failures()) {
            return true;
        }
        byte[] payload = payloads.read(now.payload());
        return payload != null && selector.matches(now.envelope(payload), now.deliveryCount());
    }
}
