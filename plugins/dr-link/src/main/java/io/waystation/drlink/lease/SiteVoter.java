package io.waystation.drlink.lease;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Grants and revokes site leases; runs on the witness and on every node of both sites. Thread-safe.
 */
public final class SiteVoter {
    /**
     * Determines the safety margin for clock drift: a voter treats a lease as valid for an extra
     * tenth of its duration.
     */
    private static final int MARGIN_DIVISOR = 10;

    private final VoteStore store;
    private final LongSupplier clockNs;
    private final long startNs;
    private final Map<Long, LogVoter> logVoters = new ConcurrentHashMap<>();

    /**
     * Creates a voter. Grant times are not persisted, so it assumes that the longest lease it
     * remembers was granted just before it started.
     */
    public SiteVoter(VoteStore store, LongSupplier clockNs) {
        this.store = store;
        this.clockNs = clockNs;
        this.startNs = clockNs.getAsLong();
    }

    /**
     * Votes on a request to grant or revoke a site lease. Blocks until the vote is stored durably.
     */
    public Vote vote(Ballot ballot) {
        return logVoters.computeIfAbsent(ballot.logId(), LogVoter::new).vote(ballot);
    }

    /**
     * Returns the durable state by log id, for the logs on which this voter has received a ballot
     * since it started. Does not block.
     */
    public Map<Long, VoteStore.Promise> promises() {
        Map<Long, VoteStore.Promise> promises = new TreeMap<>();
        logVoters.forEach((logId, voter) -> promises.put(logId, voter.promise));
        return promises;
    }

    private static long withMargin(long leaseNs) {
        return leaseNs + leaseNs / MARGIN_DIVISOR;
    }

    private final class LogVoter {
        private final long logId;
        private volatile VoteStore.Promise promise;
        private long leasedUntilNs;

        LogVoter(long logId) {
            this.logId = logId;
            this.promise = store.read(logId);
            this.leasedUntilNs = startNs + withMargin(promise.leaseNs());
        }

        synchronized Vote vote(Ballot ballot) {
            if (ballot.epoch() < promise.epoch()) {
                return Vote.EPOCH_ENDED;
            }
            VoteStore.Promise current =
                    ballot.epoch() == promise.epoch()
                            ? promise
                            : new VoteStore.Promise(
                                    ballot.epoch(), false, 0, ballot.leaseNs(), -1, -1);
            return ballot.motion() == Ballot.Motion.GRANT
                    ? grant(ballot, current)
                    : revoke(ballot, current);
        }

        private Vote grant(Ballot ballot, VoteStore.Promise current) {
            if (current.isRevoked()) {
                return Vote.EPOCH_ENDED;
            }
            // The first grant tells a voter without stored state how long the primary's leases are.
            boolean isFirst = promise.epoch() == 0;
            long required = current.required();
            long waived = current.waived();
            if (ballot.synchronousFrom() < 0) {
                // A waiver also ends a period that began after its position, because the primary
                // may have been restored to an earlier state.
                waived = Math.max(Math.max(waived, required), ballot.position());
            } else if (ballot.synchronousFrom() > waived) {
                required = Math.max(required, ballot.position());
            }
            save(
                    new VoteStore.Promise(
                            ballot.epoch(),
                            false,
                            Math.max(current.bytesLimit(), ballot.bytes()),
                            Math.max(current.leaseNs(), ballot.leaseNs()),
                            required,
                            waived));
            long untilNs = clockNs.getAsLong() + withMargin(ballot.leaseNs());
            if (isFirst || untilNs - leasedUntilNs > 0) {
                leasedUntilNs = untilNs;
            }
            return Vote.ACCEPTED;
        }

        private Vote revoke(Ballot ballot, VoteStore.Promise current) {
            if (!current.isRevoked() && clockNs.getAsLong() - leasedUntilNs < 0) {
                return Vote.LEASED;
            }
            // A voter without stored state may have lost its disk, and may have granted any write
            // limit before that. Assume that the possible data loss is unbounded.
            long granted = promise.epoch() == 0 ? Ballot.ANY_LOSS : current.bytesLimit();
            if (ballot.bytes() == Ballot.NO_LOSS) {
                if (!current.isComplete(ballot.position())) {
                    return Vote.MAY_LOSE_WRITES;
                }
            } else if (granted > ballot.bytes()) {
                return Vote.LOSS_UNBOUNDED;
            }
            if (ballot.motion() == Ballot.Motion.REVOKE) {
                save(
                        new VoteStore.Promise(
                                ballot.epoch(),
                                true,
                                current.bytesLimit(),
                                current.leaseNs(),
                                current.required(),
                                current.waived()));
            }
            return Vote.ACCEPTED;
        }

        private void save(VoteStore.Promise next) {
            if (!next.equals(promise)) {
                store.write(logId, next);
                promise = next;
            }
        }
    }
}
