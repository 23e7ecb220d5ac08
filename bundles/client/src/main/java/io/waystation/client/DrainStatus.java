package io.waystation.client;

/** The drain status that a broker group's master reports before the group is deleted. Immutable. */
public final class DrainStatus {
    private final boolean isDraining;
    private final boolean hasJmsData;

    DrainStatus(boolean isDraining, boolean hasJmsData) {
        this.isDraining = isDraining;
        this.hasJmsData = hasJmsData;
    }

    /** Returns whether the group refuses new messages and has committed all earlier ones. */
    public boolean isDraining() {
        return isDraining;
    }

    /** Returns whether the group stores JMS destinations or XA transactions. */
    public boolean hasJmsData() {
        return hasJmsData;
    }
}
