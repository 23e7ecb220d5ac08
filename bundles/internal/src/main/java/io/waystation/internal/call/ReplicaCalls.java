package io.waystation.internal.call;

import io.waystation.internal.status.BrokerStatus;
import io.waystation.spi.text.Text;

import java.util.List;

/** The calls about one replica and its clients. */
public final class ReplicaCalls {
    /**
     * Reads the status. A rolling upgrade depends on it, so a new component must be a boxed one,
     * which the previous release may omit.
     */
    public static final BrokerCall<None, BrokerStatus> STATUS =
            BrokerCall.of("replica.status", None.class, BrokerStatus.class).local();

    /** Counts the messages of all topics, including retry and dead-letter topics. */
    public static final BrokerCall<None, MessageCount> MESSAGE_COUNT =
            BrokerCall.of("replica.messageCount", None.class, MessageCount.class).local();

    /** Lists the clients of the last 90 seconds; none unless client users are defined. */
    public static final BrokerCall<None, Clients> CLIENTS =
            BrokerCall.of("replica.clients", None.class, Clients.class).local();

    /** Reads the last hour's traffic of local-first topics. */
    public static final BrokerCall<None, ZoneCounts> ZONE_TRAFFIC =
            BrokerCall.of("replica.zoneTraffic", None.class, ZoneCounts.class).local();

    /** Asks a master, once its accepted writes are committed, whether its group can be deleted. */
    public static final BrokerCall<None, DrainStatus> DRAIN_STATUS =
            BrokerCall.of("replica.drainStatus", None.class, DrainStatus.class).local();

    public record MessageCount(long messages) {}

    public record Clients(List<Client> clients) {}

    /**
     * A client that has recently sent a heartbeat.
     *
     * @param accessKey the key that it has named, which is not verified
     * @param refusal why access control refuses it; empty if it does not
     */
    public record Client(String id, String address, String accessKey, Text refusal) {}

    /** The traffic of the replica in {@code zone}. */
    public record ZoneCounts(String zone, List<ZoneCount> counts) {}

    /** The numbers of messages that the clients of one zone wrote to and read from a topic. */
    public record ZoneCount(String topic, String zone, long written, long read) {}

    /**
     * The progress of draining a broker group before its deletion.
     *
     * @param isDraining whether it refuses new messages, and has committed all earlier ones
     * @param hasJmsData whether it stores JMS destinations or XA transactions
     */
    public record DrainStatus(boolean isDraining, boolean hasJmsData) {}

    private ReplicaCalls() {}
}
