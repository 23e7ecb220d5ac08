package io.waystation.client;

/**
 * The progress of draining a broker group before it is deleted, as reported by the group's master.
 * Immutable.
 */
public final class DrainStatus {
    private final boolean isDraining;
    private final boolean hasJmsData;

    DrainStatus(boolean isDraining, boolean hasJmsData) {
        this.isDraining = isDraining;
        this.hasJmsData = hasJmsData;
    }

    /** Returns whether the broker group rejects new messages and has committed all earlier ones. */
    public boolean isDraining() {
        return isDraining;
    }

    /** Returns whether the group stores JMS destinations or XA transactions. */
    public boolean hasJmsData() {
        return hasJmsData;
    }
}
