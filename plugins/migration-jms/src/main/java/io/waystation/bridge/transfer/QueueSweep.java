package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import javax.jms.JMSException;
import javax.jms.Session;

/**
 * Moves the queues of a pattern. It visits them in turn, each on a virtual thread that lasts only
 * while the queue has messages, so that one which waits holds up no other
 * (docs/design/plugins.md#patterns). One thread calls {@link #run}.
 */
final class QueueSweep {
    /** The visits that may begin at once, and the inbound queues that may prefetch. */
    private static final int BUSY_MAX = 16;

    /** A visit that lasts longer no longer keeps the next from beginning. */
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final Duration TURN_POLL = Duration.ofMillis(5);
    private static final long PAUSE_MS_MIN = 250;
    private static final long PAUSE_MS_MAX = 2_000;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final Transfer transfer;
    private final Bridge bridge;
    private final Map<String, Progress> queues = new ConcurrentSkipListMap<>();
    private final Deque<Visit> turns = new ArrayDeque<>();
    private final Semaphore prefetching = new Semaphore(BUSY_MAX);
    private volatile boolean isListed;
    private volatile Text listingProblem = Text.EMPTY;

    private record Visit(Thread thread, long startNs) {}

    private static final class Progress {
        final JmsAddress queue;

        /** An inbound lane stays open, because its consumer is how the queue is polled. */
        volatile @Nullable Lane lane;

        volatile boolean isVisited;
        volatile boolean isBusy;
        volatile Text problem = Text.EMPTY;
        volatile long retryNs = System.nanoTime();
        volatile long depth = -1;
        volatile long scheduled;

        Progress(JmsAddress queue) {
            this.queue = queue;
        }
    }

    QueueSweep(Transfer transfer) {
        this.transfer = transfer;
        bridge = transfer.bridge;
    }

    void run() throws InterruptedException {
        while (true) {
            long startNs = System.nanoTime();
            List<Progress> due = bridge.movesInbound() ? listRemote() : listHome();
            for (Progress each : due) {
                if (!bridge.paused() && !each.isVisited && System.nanoTime() - each.retryNs >= 0) {
                    awaitTurn();
                    each.isVisited = true;
                    turns.add(new Visit(transfer.runBriefly(() -> visit(each)), System.nanoTime()));
                }
            }
            long sweepMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            transfer.pause(Math.clamp(3 * sweepMs, PAUSE_MS_MIN, PAUSE_MS_MAX));
        }
    }

    private void awaitTurn() throws InterruptedException {
        while (true) {
            transfer.pause(0);
            turns.removeIf(
                    each -> !each.thread.isAlive() || System.nanoTime() - each.startNs > TURN_NS);
            if (turns.size() < BUSY_MAX) {
                return;
            }
            turns.getFirst().thread.join(TURN_POLL);
        }
    }

    private List<Progress> listRemote() {
        Set<JmsAddress> all = transfer.advisories.destinations().orElse(null);
        List<Progress> due = new ArrayList<>();
        for (JmsAddress queue : all == null ? Set.<JmsAddress>of() : all) {
            if (bridge.covers(queue)) {
                Progress progress = progressOf(queue);
                if (standsForOthers(queue, all)) {
                    progress.problem =
                            Text.of(
                                    "BRIDGE_WILDCARD_QUEUE",
                                    "Its name also matches other queues, so it cannot be consumed"
                                            + " alone. Empty and delete it at {0}",
                                    bridge.broker());
                } else {
                    due.add(progress);
                }
            }
        }
        if (all != null) {
            queues.values().removeIf(each -> each.lane == null && !all.contains(each.queue));
        }
        listingProblem = all == null ? transfer.advisories.problem() : misnamed();
        isListed = all != null;
        return due;
    }

    private Text misnamed() {
        List<String> names = Remains.misnamedQueues(bridge, transfer.advisories);
        return names.isEmpty()
                ? Text.EMPTY
                : Text.of(
                        "BRIDGE_QUEUE_NAMES",
                        "The queues {0} do not move, because their names are too long or have"
                            + " control characters. Move their messages to other queues at {1}, and"
                            + " delete them",
                        JobCensus.some(names),
                        bridge.broker());
    }

    private static boolean standsForOthers(JmsAddress queue, @Nullable Set<JmsAddress> all) {
        if (all == null || !DestinationPattern.hasWildcard(queue.name())) {
            return false;
        }
        DestinationPattern pattern =
                DestinationPattern.parse(queue.name().replaceFirst(">.*", ">"));
        return all.stream()
                .anyMatch(each ->
                        each.isQueue() && !each.equals(queue) && pattern.matches(each.name()));
    }

    private List<Progress> listHome() {
        Map<JmsAddress, HomeDestinations.Backlog> all = transfer.destinations.backlogs();
        List<Progress> due = new ArrayList<>();
        all.forEach((queue, backlog) -> {
            if (bridge.covers(queue)) {
                Progress progress = progressOf(queue);
                progress.depth = backlog.depth();
                progress.scheduled = backlog.scheduled();
                if (backlog.due() > backlog.delivering()) {
                    due.add(progress);
                } else {
                    progress.problem = Text.EMPTY;
                }
            }
        });
        queues.values().removeIf(each -> !all.containsKey(each.queue));
        isListed = true;
        return due;
    }

    private Progress progressOf(JmsAddress queue) {
        return queues.computeIfAbsent(queue.name(), _ -> new Progress(queue));
    }

    private void visit(Progress progress) throws JMSException, InterruptedException {
        try {
            Lane lane = progress.lane == null ? open(progress) : progress.lane;
            if (lane instanceof InboundLane inbound) {
                drain(progress, inbound);
            } else if (lane instanceof OutboundLane outbound) {
                while (!transfer.hasEnded() && outbound.moveBatch()) {
                    outbound.report(Text.EMPTY);
                }
                progress.lane = null;
                outbound.close();
            }
        } finally {
            progress.isVisited = false;
        }
    }

    /** Returns null if either broker refuses the queue. */
    private @Nullable Lane open(Progress progress) throws JMSException {
        JmsAddress queue = progress.queue;
        Session session = transfer.session();
        try {
            if (bridge.movesInbound()) {
                transfer.destinations.ensure(queue);
                progress.lane = new InboundLane(transfer, session, queue);
            } else {
                progress.lane = new OutboundLane(transfer, session, queue);
            }
            progress.problem = Text.EMPTY;
        } catch (JMSException | WireException e) {
            session.close();
            transfer.checkConnection();
            progress.retryNs = System.nanoTime() + RETRY_NS;
            progress.problem =
                    e instanceof WireException
                            ? Text.of(
                                    "BRIDGE_QUEUE_REFUSED",
                                    "Waystation refuses it: {0}",
                                    e.getMessage())
                            : VendorErrors.explain(bridge.broker(), e);
        }
        return progress.lane;
    }

    private void drain(Progress progress, InboundLane lane)
            throws JMSException, InterruptedException {
        boolean prefetches = false;
        lane.report(Text.EMPTY);
        while (!transfer.hasEnded() && lane.moveBatch()) {
            lane.report(Text.EMPTY);
            if (progress.isBusy
                    && !prefetches
                    && !transfer.hasEnded()
                    && prefetching.tryAcquire()) {
                prefetches = true;
                lane.reopen(true);
            }
            progress.isBusy = true;
        }
        if (transfer.hasEnded()) {
            return;
        }
        progress.isBusy = false;
        progress.depth = 0;
        if (prefetches) {
            lane.reopen(false);
            prefetching.release();
        }
    }

    /** Returns the queues by name, or nothing if they are unknown. Thread-safe. */
    Optional<List<BridgedQueue>> progress() {
        return isListed
                ? Optional.of(queues.values().stream().map(this::describe).toList())
                : Optional.empty();
    }

    private BridgedQueue describe(Progress progress) {
        Lane lane = progress.lane;
        long depth = progress.depth;
        long scheduled = progress.scheduled;
        if (bridge.movesInbound()) {
            long taken =
                    lane instanceof InboundLane each ? Math.max(each.held(), each.fullBatch()) : 0;
            scheduled = transfer.remoteJobs(progress.queue);
            depth = (progress.isBusy || taken > 0) ? Math.max(1, taken) : depth;
            depth = scheduled > 0 ? Math.max(0, depth) + scheduled : depth;
        }
        String name = progress.queue.name();
        Text problem = lane != null && progress.isVisited ? lane.obstacle() : progress.problem;
        return new BridgedQueue(name, depth, scheduled, transfer.moved.of(name), problem);
    }

    /** Returns why the queues are unknown, or one does not move; empty if all do. Thread-safe. */
    Text obstacle() {
        List<BridgedQueue> blocked =
                progress().orElse(List.of()).stream()
                        .filter(each -> !each.problem().isEmpty())
                        .toList();
        return blocked.isEmpty()
                ? listingProblem
                : Text.of(
                        "BRIDGE_QUEUES_BLOCKED",
                        "These queues do not move: {0}. {1}: {2}",
                        JobCensus.some(blocked.stream().map(BridgedQueue::queue).toList()),
                        blocked.getFirst().queue(),
                        blocked.getFirst().problem());
    }
}
