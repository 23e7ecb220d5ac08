package io.waystation.drlink.lease;

import java.util.Map;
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
    private final long promiseNs;
    private final long startNs;
    private final Map<Long, LogVoter> logVoters = new ConcurrentHashMap<>();

    /**
     * Creates a voter. Grant times are not persisted, so it assumes that a lease was granted just
     * before it started.
     */
    public SiteVoter(VoteStore store, LongSupplier clockNs, long leaseNs) {
        this.store = store;
        this.clockNs = clockNs;
        this.promiseNs = leaseNs + leaseNs / MARGIN_DIVISOR;
        this.startNs = clockNs.getAsLong();
    }

    /**
     * Votes on a request to grant or revoke a site lease. Blocks until the vote is stored durably.
     */
    public Vote vote(Ballot ballot) {
        return logVoters.computeIfAbsent(ballot.logId(), LogVoter::new).vote(ballot);
    }

    private final class LogVoter {
        private final long logId;
        private VoteStore.Promise promise;
        private long grantedNs = startNs;

        LogVoter(long logId) {
            this.logId = logId;
            this.promise = store.read(logId);
        }

        synchronized Vote vote(Ballot ballot) {
            if (ballot.epoch() < promise.epoch()) {
                return Vote.EPOCH_ENDED;
            }
            VoteStore.Promise current =
                    ballot.epoch() == promise.epoch()
                            ? promise
                            : new VoteStore.Promise(ballot.epoch(), false, 0);
            return ballot.motion() == Ballot.Motion.GRANT
                    ? grant(ballot, current)
                    : revoke(ballot, current);
        }

        private Vote grant(Ballot ballot, VoteStore.Promise current) {
            if (current.isRevoked()) {
                return Vote.EPOCH_ENDED;
            }
            save(
                    new VoteStore.Promise(
                            ballot.epoch(), false, Math.max(current.bytesLimit(), ballot.bytes())));
            grantedNs = clockNs.getAsLong();
            return Vote.ACCEPTED;
        }

        private Vote revoke(Ballot ballot, VoteStore.Promise current) {
            if (!current.isRevoked() && clockNs.getAsLong() - grantedNs < promiseNs) {
                return Vote.LEASED;
            }
            // A voter without stored state may have lost its disk, and may have granted any write
            // limit before that. Assume that the possible data loss is unbounded.
            long granted = promise.epoch() == 0 ? Ballot.ANY_LOSS : current.bytesLimit();
            if (granted > ballot.bytes()) {
                return Vote.LOSS_UNBOUNDED;
            }
            if (ballot.motion() == Ballot.Motion.REVOKE) {
                save(new VoteStore.Promise(ballot.epoch(), true, current.bytesLimit()));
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
