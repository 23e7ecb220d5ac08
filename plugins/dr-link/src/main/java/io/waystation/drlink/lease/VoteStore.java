package io.waystation.drlink.lease;

/** A voter's durable state. Calls for different logs may be concurrent. */
public interface VoteStore {
    /**
     * A voter's durable promise for one log.
     *
     * @param epoch the highest epoch that the voter has voted on, or 0 if it has never voted
     * @param bytesLimit the highest write limit that it has granted in that epoch
     */
    record Promise(int epoch, boolean isRevoked, long bytesLimit) {
        /** The state of a voter that has never voted. */
        public static final Promise NONE = new Promise(0, false, 0);
    }

    /** Returns the last promise that was written. */
    Promise read(long logId);

    /** Replaces the promise, which is durable when this method returns. */
    void write(long logId, Promise promise);
}
