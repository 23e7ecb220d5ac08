package io.waystation.controller;

import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.mastership.Era;

/**
 * The controller's record of a replica's latest start. Each start of a replica is called an
 * incarnation.
 *
 * @param number the group version at which the replica registered
 * @param incarnation identifies this start of the replica
 * @param report the identity of the replica's data directory and its log end, as reported at this
 *     start
 * @param trustedIdentity the last reported identity of the data directory with which the replica
 *     was in sync. For a replica that is not in sync, this is the identity in {@code report}
 * @param mayLackTail whether that data directory may have lost its most recent log entries
 */
public record Registration(
        long number,
        long incarnation,
        ReplicaReport report,
        ReplicaIdentity trustedIdentity,
        boolean mayLackTail) {

    static Registration of(long number, long incarnation, ReplicaReport report) {
        return new Registration(number, incarnation, report, report.identity(), false);
    }

    /**
     * Returns a copy that is marked as missing its log tail if the reported log ends before the
     * start of the given strategy epoch. Used for a replica's first registration.
     */
    Registration inEpoch(Era epoch) {
        boolean lacksStart = report.end().compareTo(epoch.start()) < 0;
        return new Registration(number, incarnation, report, trustedIdentity, lacksStart);
    }

    /**
     * Returns the registration for the next start of a replica that was in sync. The result records
     * whether the replica has changed its data directory or may have lost its log tail.
     */
    Registration next(long newNumber, long newIncarnation, ReplicaReport newReport) {
        ReplicaIdentity identity = newReport.identity();
        if (!identity.isSameData(trustedIdentity)) {
            return new Registration(
                    newNumber, newIncarnation, newReport, trustedIdentity, mayLackTail);
        }
        boolean nowLacksTail = mayLackTail || identity.mayLackTail(trustedIdentity);
        return new Registration(newNumber, newIncarnation, newReport, identity, nowLacksTail);
    }

    /**
     * Returns a copy of this registration that treats the replica's current data as having lost no
     * entries.
     */
    Registration trusted() {
        return of(number, incarnation, report);
    }

    /**
     * Returns whether the replica still has the data directory with which it was in sync. It may
     * nevertheless have lost its most recent log entries.
     */
    boolean hasSameData() {
        return report.identity().isSameData(trustedIdentity);
    }

    /** Returns whether the replica still has every entry that it had when it was in sync. */
    boolean isComplete() {
        return hasSameData() && !mayLackTail;
    }
}
