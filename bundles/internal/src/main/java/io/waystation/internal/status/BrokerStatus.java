package io.waystation.internal.status;

import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;

/**
 * The status of one replica of a broker group. A text field that the replica does not report is
 * empty. Immutable.
 *
 * @param role the replica's role in lower case, such as {@code master} or {@code slave}
 * @param master the group's master, according to this replica
 * @param committed the log position up to which records are committed; -1 if it is not reported
 * @param appended the log position up to which records have been appended; -1 if it is not reported
 * @param gapBytes the number of log positions before {@code appended} that lie in gaps and hold no
 *     data
 */
public record BrokerStatus(
        String node,
        String zone,
        String strategy,
        int minInSync,
        String role,
        Term term,
        String master,
        List<String> inSync,
        long committed,
        long appended,
        long gapBytes,
        ReplicaStatistics statistics,
        List<ReplicaAlarm> alarms) {

    /** The status of a replica that does not respond. */
    public static final BrokerStatus NONE =
            new BrokerStatus(
                    "",
                    "",
                    "",
                    0,
                    "",
                    Term.NONE,
                    "",
                    List.of(),
                    -1,
                    -1,
                    0,
                    ReplicaStatistics.NONE,
                    List.of());

    public BrokerStatus {
        inSync = List.copyOf(inSync);
        alarms = List.copyOf(alarms);
    }
}
