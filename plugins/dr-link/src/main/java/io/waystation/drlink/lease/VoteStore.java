package io.waystation.drlink.lease;

/** Persists a voter's votes on site leases. Calls for different logs may be concurrent. */
public interface VoteStore {
    /**
     * A voter's durable voting state for one log.
     *
     * @param epoch the highest site epoch that the voter has voted on, or 0 if it has never voted
     * @param bytesLimit the highest write limit (log size) that it has granted in that epoch
     * @param leaseNs the longest lease that it has granted in that epoch
     * @param required the highest log position that a synchronous primary has required of its
     *     mirror in that epoch, or -1
     * @param waived the log position up to which synchronous periods have been ended, or -1
     */
    record Promise(
            int epoch,
            boolean isRevoked,
            long bytesLimit,
            long leaseNs,
            long required,
            long waived) {
        /** The state of a voter that has never voted. */
        public static final Promise NONE = new Promise(0, false, 0);

        /** Creates a state for the longest lease, without log positions. */
        public Promise(int epoch, boolean isRevoked, long bytesLimit) {
            this(epoch, isRevoked, bytesLimit, Ballot.LEASE_NS_MAX, -1, -1);
        }

        /** Returns whether the voter knows of a synchronous period that has not been ended. */
        public boolean isSynchronous() {
            return required > waived;
        }

        /**
         * Returns whether the voter regards a mirror whose log ends at the position as complete.
         */
        public boolean isComplete(long mirrorPosition) {
            return isSynchronous() && mirrorPosition >= required;
        }
    }

    /** Returns the stored voting state for a log. */
    Promise read(long logId);

    /**
     * Replaces the stored voting state for a log. The new state is durable when this method
     * returns.
     */
    void write(long logId, Promise promise);
}
