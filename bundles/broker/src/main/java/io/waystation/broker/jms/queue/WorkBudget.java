package io.waystation.broker.jms.queue;

/** Bounds the scanning done in one task, so that the group's executor stays responsive. */
public final class WorkBudget {
    private static final int BYTES = 2 << 20;
    private static final int BYTES_PER_MESSAGE = 1 << 10;

    private long remaining = BYTES;

    /** Accounts for one message, of which so many bytes were read. */
    public void spend(int bytes) {
        remaining -= BYTES_PER_MESSAGE + (long) bytes;
    }

    /** Returns the approximate bytes processed so far. */
    public long spent() {
        return BYTES - remaining;
    }

    public boolean isSpent() {
        return remaining <= 0;
    }
}
