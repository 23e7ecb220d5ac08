package io.waystation.internal.status;

import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;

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
 * @param clients the clients that have recently sent a heartbeat; empty unless they were requested
 * @param zoneCounts the message counts per topic and zone; empty unless they were requested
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
        List<ReplicaAlarm> alarms,
        List<Client> clients,
        List<ZoneCount> zoneCounts) {

    /** The status of a replica that does not respond. */
    public static final BrokerStatus NONE = decode(Map.of());

    /**
     * A client that has recently sent a heartbeat.
     *
     * @param refusal why access control refuses it; empty if it does not
     */
    public record Client(String id, String address, String accessKey, Text refusal) {}

    /**
     * The numbers of messages that the clients of one zone wrote to and read from a topic in the
     * last hour.
     */
    public record ZoneCount(String topic, String zone, long written, long read) {}

    public BrokerStatus {
        inSync = List.copyOf(inSync);
        alarms = List.copyOf(alarms);
        clients = List.copyOf(clients);
        zoneCounts = List.copyOf(zoneCounts);
    }

    /**
     * Decodes the response to RocketMQ's GET_BROKER_RUNTIME_INFO. Unknown keys are ignored.
     *
     * @throws NumberFormatException if a numeric value is malformed
     */
    public static BrokerStatus decode(Map<String, String> table) {
        return new StatusDecoder(table).decode();
    }
}
