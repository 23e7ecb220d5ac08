package io.waystation.store.lmdb.reclaim;

import io.waystation.internal.store.ReclaimStatus;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.env.LmdbErrors;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.state.StateMeta;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Surveys, plans and rewrites until it is cancelled. A segment that fails is retried later and does
 * not hold up the others. Other threads may hurry it, cancel it and read its status.
 */
final class ReclaimLoop implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(ReclaimLoop.class);

    /** After a start, rewriting begins before all segments have been surveyed. */
    private static final int SURVEYS_PER_PASS = 16;

    private static final long INTERVAL_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** A pass looks at every segment, so a large store waits longer between passes. */
    private static final long INTERVAL_NS_PER_SEGMENT = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long DAMAGE_RETRY_NS = TimeUnit.MINUTES.toNanos(10);

    private final Reclaimer.Store store;
    private final Supplier<Liveness> judge;
    private final DiskSpace disk;
    private final Pacer pacer;
    private final Rewriter rewriter;
    private final Map<Segment, Survey> surveys = new HashMap<>();
    private final Map<Segment, Failure> failures = new ConcurrentHashMap<>();
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicLong freedBytes = new AtomicLong();
    private final AtomicLong copiedBytes = new AtomicLong();
    private final AtomicLong requests = new AtomicLong();
    private volatile @Nullable String fatalProblem;

    /** The last call of {@link #hurry} after which a whole pass has found nothing to do. */
    private volatile long servedRequest;

    private record Failure(String problem, long retryNs, boolean isDamage) {
        boolean isDue(boolean isHurried) {
            return (isHurried && !isDamage) || System.nanoTime() - retryNs >= 0;
        }
    }

    ReclaimLoop(Reclaimer.Store store, PinRows pins) {
        this.store = store;
        this.judge = () -> new Liveness(store.state(), pins);
        this.disk = new DiskSpace(store.segments().directory());
        this.pacer = new Pacer(disk::isTight);
        this.rewriter = new Rewriter(disk, judge, pacer);
    }

    @Override
    public void run() {
        long intervalNs =
                Math.min(TimeUnit.MILLISECONDS.toNanos(store.flushIntervalMs()), INTERVAL_NS_MAX);
        try {
            while (true) {
                long request = requests.get();
                boolean hasProgressed = pass(request > servedRequest);
                if (!hasProgressed) {
                    servedRequest = request;
                }
                boolean isIdle = !hasProgressed && requests.get() == request;
                pacer.pause(isIdle ? intervalNs + surveys.size() * INTERVAL_NS_PER_SEGMENT : 0);
            }
        } catch (CancellationException stopped) {
            log.debug("Stopped reclaiming in {}", disk.directory());
        } catch (RuntimeException | Error failed) {
            fatalProblem =
                    "Reclaiming in "
                            + disk.directory()
                            + " has stopped until the next restart: "
                            + failed.getMessage();
            pendingBytes.set(0);
            log.error(fatalProblem, failed);
        } finally {
            servedRequest = Long.MAX_VALUE;
        }
    }

    /**
     * Starts a pass without delay. The result tells whether the loop has since done all that it
     * can, or has ended.
     */
    BooleanSupplier hurry() {
        long request = requests.incrementAndGet();
        pacer.wake();
        return () -> servedRequest >= request;
    }

    /** Runs one pass, and returns whether it has made progress. */
    private boolean pass(boolean isHurried) {
        Map<Segment, Long> ends = reclaimableSegments();
        surveys.keySet().retainAll(ends.keySet());
        failures.keySet().retainAll(ends.keySet());
        Map<Segment, Failure> retried = new HashMap<>(failures);
        retried.values().removeIf(failure -> !failure.isDue(isHurried));
        ends.keySet().removeIf(each -> failures.containsKey(each) && !retried.containsKey(each));

        int surveyed = surveys.size();
        List<Candidate> plan = RewritePlan.of(estimate(ends), store.segmentBytes(), disk.isTight());
        boolean hasProgressed = surveys.size() > surveyed;
        pendingBytes.set(plan.stream().mapToLong(Candidate::deadBytes).sum());
        for (Candidate candidate : plan) {
            hasProgressed |= rewrite(candidate);
            pendingBytes.addAndGet(-candidate.deadBytes());
        }
        retried.forEach(failures::remove);
        return hasProgressed;
    }

    /**
     * Returns the sealed segments before the durable reclaim position with their ends, in log
     * order.
     */
    private Map<Segment, Long> reclaimableSegments() {
        StateMeta durable = store.state().meta();
        // Recovery replays the frames after the state, which may include some at its very position.
        long limit = Math.min(durable.reclaimPosition(), durable.end().position() - 1);
        Map<Segment, Long> ends = new LinkedHashMap<>();
        Segment[] all = store.segments().all();
        for (int next = 1; next < all.length && all[next].basePosition() <= limit; next++) {
            if (all[next - 1].isSealed()) {
                ends.put(all[next - 1], all[next].basePosition());
            }
        }
        return ends;
    }

    private List<Candidate> estimate(Map<Segment, Long> ends) {
        List<Candidate> candidates = new ArrayList<>();
        int surveysMax = surveys.size() + SURVEYS_PER_PASS;
        ends.forEach((segment, end) -> {
            if (surveys.containsKey(segment) || surveys.size() < surveysMax) {
                try {
                    candidates.add(estimate(segment, end));
                } catch (WaystationException | LmdbException failed) {
                    postpone(List.of(segment), failed);
                }
            }
        });
        return candidates;
    }

    private Candidate estimate(Segment segment, long end) {
        Survey survey = surveys.computeIfAbsent(segment, _ -> new Survey(segment, end, pacer));
        long bytes = segment.recordedBytes();
        try (Liveness liveness = judge.get()) {
            return new Candidate(
                    List.of(segment), end, bytes, (long) (bytes * survey.liveShare(liveness)));
        }
    }

    private boolean rewrite(Candidate candidate) {
        Rewriter.Result result;
        try {
            result = rewriter.rewrite(candidate);
        } catch (IOException | WaystationException | LmdbException failed) {
            postpone(candidate.segments(), failed);
            return false;
        }
        if (!commit(candidate, result.row())) {
            rewriter.discard(result);
            return false;
        }
        copiedBytes.addAndGet(result.bytes());
        freedBytes.addAndGet(Math.max(0, candidate.bytes() - result.bytes()));
        log.debug(
                "Rewrote {} from {} to {} bytes",
                candidate.segments(),
                candidate.bytes(),
                result.bytes());
        pacer.pace();
        return true;
    }

    private boolean commit(Candidate candidate, SegmentRow row) {
        try {
            return store.replacement().test(candidate.segments(), row);
        } catch (LmdbException failed) {
            if (!LmdbErrors.isDiskFull(failed, disk.directory())) {
                // The commit may have reached the disk, so both versions stay until recovery
                // decides.
                throw failed;
            }
            postpone(candidate.segments(), failed);
            return false;
        }
    }

    private void postpone(List<Segment> segments, Exception cause) {
        if (store.segments().at(segments.getFirst().basePosition()) == null) {
            // Retention has dropped the segment, which is why it could not be read.
            return;
        }
        String problem =
                "Cannot rewrite segment " + segments.getFirst() + ": " + cause.getMessage();
        if (!failures.containsKey(segments.getFirst())) {
            log.warn("{}; will retry", problem);
        }
        boolean isDamage = cause instanceof StoreDamagedException;
        long retryNs = System.nanoTime() + (isDamage ? DAMAGE_RETRY_NS : RETRY_NS);
        segments.forEach(segment -> failures.put(segment, new Failure(problem, retryNs, isDamage)));
    }

    ReclaimStatus status(long position) {
        String problem =
                fatalProblem != null
                        ? fatalProblem
                        : failures.values().stream()
                                .map(Failure::problem)
                                .min(Comparator.naturalOrder())
                                .orElse(null);
        return new ReclaimStatus(
                position, pendingBytes.get(), freedBytes.get(), copiedBytes.get(), problem);
    }

    void cancel() {
        pacer.cancel();
    }
}
