package io.waystation.internal.mastership;

import io.waystation.spi.mastership.Mastership;

/**
 * Identifies a replica's data, so that the controller can detect that the data may have been lost.
 *
 * @param replicaId a random id that is generated when the data directory is created
 * @param diskId identifies the volume that holds the data directory. A changed volume is tolerated
 *     if the replica's log is then {@linkplain Mastership#setVerified verified} against a master's
 *     log
 * @param bootId identifies the current boot of the operating system
 * @param stoppedCleanly whether the replica's previous run shut down cleanly
 * @param forcesToDevice whether the replica fsyncs before it acknowledges a write (flush mode
 *     {@code sync})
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
     * possible only if all three conditions hold: that run did not fsync, it did not shut down
     * cleanly, and the operating system has rebooted since.
     */
    public boolean mayLackTail(ReplicaIdentity before) {
        return !stoppedCleanly && !before.forcesToDevice && !bootId.equals(before.bootId);
    }
}
