package io.waystation.spi.mastership;

/**
 * Identifies a replica's data, to detect that it may have been lost.
 *
 * @param replicaId random, created with the data directory
 * @param diskId identifies the volume of that directory; it may change if the replica {@linkplain
 *     Mastership#setVerified is verified}
 * @param bootId identifies the operating system's boot
 * @param stoppedCleanly whether the previous incarnation shut down cleanly
 * @param forcesToDevice whether it fsyncs before acknowledging (flush {@code sync})
 */
public record ReplicaIdentity(
        String replicaId,
        String diskId,
        String bootId,
        boolean stoppedCleanly,
        boolean forcesToDevice) {

    /** Returns whether both describe the same data directory on the same volume. */
    public boolean isSameData(ReplicaIdentity other) {
        return replicaId.equals(other.replicaId) && diskId.equals(other.diskId);
    }

    /**
     * Returns whether the replica may have lost the end of its log since its previous run. This is
     * possible if that run did not fsync, did not shut down cleanly, and the operating system has
     * rebooted since.
     */
    public boolean mayLackTail(ReplicaIdentity before) {
        return !stoppedCleanly && !before.forcesToDevice && !bootId.equals(before.bootId);
    }
}
