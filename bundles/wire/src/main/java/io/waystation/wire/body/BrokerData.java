package io.waystation.wire.body;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A broker group in a topic route, with the addresses of its brokers by broker id. Id 0 is the
 * master.
 */
public final class BrokerData {

    static final String ADDRESSES = "brokerAddrs";
    private static final String PUBLISHED = "publishedAddress";
    private static final Long MASTER = 0L;

    private final String cluster;
    private final String brokerName;
    private final Map<Long, String> addresses;
    private final @Nullable String zoneName;
    private final @Nullable String publishedAddress;

    /**
     * Creates a broker group entry.
     *
     * @param addresses {@code host:port} by broker id; copied in iteration order
     */
    public BrokerData(
            String cluster,
            String brokerName,
            Map<Long, String> addresses,
            @Nullable String zoneName) {
        this(cluster, brokerName, addresses, zoneName, null);
    }

    private BrokerData(
            String cluster,
            String brokerName,
            Map<Long, String> addresses,
            @Nullable String zoneName,
            @Nullable String publishedAddress) {
        this.publishedAddress = publishedAddress;
        this.cluster = cluster;
        this.brokerName = brokerName;
        this.addresses = new LinkedHashMap<>(addresses);
        this.zoneName = zoneName;
    }

    static BrokerData decode(JsonObject in) {
        Map<Long, String> addresses = new LinkedHashMap<>();
        in.textMap(ADDRESSES).forEach((id, address) -> addresses.put(id(id), address));
        return new BrokerData(
                in.text("cluster", ""),
                in.requiredText("brokerName"),
                addresses,
                in.text("zoneName"),
                in.text(PUBLISHED));
    }

    private static Long id(String key) {
        try {
            return Long.valueOf(key);
        } catch (NumberFormatException e) {
            throw JsonObject.illTyped(ADDRESSES, "a map by broker id");
        }
    }

    void write(JsonWriter out) {
        write(out, true);
    }

    void write(JsonWriter out, boolean quotesIds) {
        out.field("cluster", cluster).field("brokerName", brokerName);
        out.object(
                ADDRESSES,
                quotesIds
                        ? in -> write(addresses, in)
                        : in -> addresses.forEach(in::numberedField));
        out.field("enableActingMaster", false).field("zoneName", zoneName);
        if (publishedAddress != null) {
            out.field(PUBLISHED, publishedAddress);
        }
    }

    /**
     * Writes addresses with quoted keys. This is standard JSON, which every client from 4.9.4 on
     * can read.
     */
    static void write(Map<Long, String> addresses, JsonWriter out) {
        addresses.forEach((id, address) -> out.field(id.toString(), address));
    }

    public String cluster() {
        return cluster;
    }

    public String brokerName() {
        return brokerName;
    }

    public Map<Long, String> addresses() {
        return new LinkedHashMap<>(addresses);
    }

    public @Nullable String zoneName() {
        return zoneName;
    }

    /**
     * Returns the {@code host:port} of a load balancer that leads to the master. It is null if the
     * group has none, or the request did not ask for node addresses.
     */
    public @Nullable String publishedAddress() {
        return publishedAddress;
    }

    /** Returns a copy with this {@link #publishedAddress}. */
    public BrokerData withPublishedAddress(String address) {
        return new BrokerData(cluster, brokerName, addresses, zoneName, address);
    }

    /** Returns a copy that lists the master, if there is one, under another address. */
    public BrokerData withMasterAt(String address) {
        Map<Long, String> next = addresses();
        next.replace(MASTER, address);
        return new BrokerData(cluster, brokerName, next, zoneName, publishedAddress);
    }
}
