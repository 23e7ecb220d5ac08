package io.waystation.drlink.lease;

/** Persists a voter's votes on site leases. Calls for different logs may be concurrent. */
public interface VoteStore {
    /**
     * A voter's durable voting state for one log.
     *
     * @param epoch the highest site epoch that the voter has voted on, or 0 if it has never voted
     * @param bytesLimit the highest write limit (log size) that it has granted in that epoch
     */
    record Promise(int epoch, boolean isRevoked, long bytesLimit) {
        /** The state of a voter that has never voted. */
        public static final Promise NONE = new Promise(0, false, 0);
    }

    /** Returns the stored voting state for a log. */
    Promise read(long logId);

    /**
     * Replaces the stored voting state for a log. The new state is durable when this method
     * returns.
     */
    void write(long logId, Promise promise);
}
