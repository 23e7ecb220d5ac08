package io.waystation.spi.status;

import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;
import java.util.Map;

/**
 * The status of one replica of a broker group. Text that is not reported is empty. Immutable.
 *
 * @param role in lower case, such as {@code master} or {@code slave}
 * @param master the node that this replica knows as the master
 * @param committed a log position; -1 if it is not reported
 * @param appended a log position; -1 if it is not reported
 * @param gapBytes positions before {@code appended} that hold no data
 * @param clients empty unless requested
 * @param zoneCounts empty unless requested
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
    public record Client(String id, String address, String accessKey, String refusal) {}

    /** The messages of a topic that the clients of a zone wrote and read in the last hour. */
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
