package io.waystation.drlink.lease;

/** A voter's durable state. Calls for different logs may be concurrent. */
public interface VoteStore {
    /**
     * What a voter has promised for one log.
     *
     * @param epoch the highest that it has voted on; 0 if it has never voted
     * @param bytesLimit the highest that it has granted in that epoch
     */
    record Promise(int epoch, boolean isRevoked, long bytesLimit) {
        /** The state of a voter that has never voted. */
        public static final Promise NONE = new Promise(0, false, 0);
    }

    /** Returns the last promise that was written. */
    Promise read(long logId);

    /** Replaces the promise; durable on return. */
    void write(long logId, Promise promise);
}
