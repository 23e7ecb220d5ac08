package io.waystation.wire.body;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The response body of GET_BROKER_CLUSTER_INFO: all broker groups and clusters. */
public final class ClusterInfo {

    private static final Long MASTER = 0L;

    private static final String WITHOUT_MASTER = "withoutMasterMs";

    private final Map<String, BrokerData> brokers;
    private final Map<String, Long> withoutMasterMs;

    public ClusterInfo(List<BrokerData> brokers) {
        this(brokers, Collections.emptyMap());
    }

    /** Creates a response that also has a {@link #withoutMasterMs}. */
    public ClusterInfo(List<BrokerData> brokers, Map<String, Long> withoutMasterMs) {
        this.withoutMasterMs = Collections.unmodifiableMap(new TreeMap<>(withoutMasterMs));
        Map<String, BrokerData> byName = new LinkedHashMap<>();
        for (BrokerData broker : brokers) {
            byName.put(broker.brokerName(), broker);
        }
        this.brokers = Collections.unmodifiableMap(byName);
    }

    /** Decodes the response body of GET_BROKER_CLUSTER_INFO. */
    public static ClusterInfo decode(byte[] body) {
        JsonObject in = JsonReader.object(body);
        Map<String, Long> withoutMasterMs = new TreeMap<>();
        for (Map.Entry<Object, @Nullable Object> group : in.entries(WITHOUT_MASTER)) {
            withoutMasterMs.put(
                    group.getKey().toString(), JsonObject.toLong(group.getValue(), WITHOUT_MASTER));
        }
        Map<String, BrokerData> table = in.map("brokerAddrTable", BrokerData::decode);
        return new ClusterInfo(new ArrayList<>(table.values()), withoutMasterMs);
    }

    public byte[] encode() {
        return JsonWriter.object(this::write);
    }

    private void write(JsonWriter out) {
        Map<String, List<String>> clusters = clusters();
        out.map("brokerAddrTable", brokers, BrokerData::write)
                .object("clusterAddrTable", in -> clusters.forEach(in::texts));
        if (!withoutMasterMs.isEmpty()) {
            out.object(
                    WITHOUT_MASTER,
                    in -> withoutMasterMs.forEach((group, ms) -> in.field(group, ms.longValue())));
        }
    }

    /**
     * Returns for how many milliseconds each broker group has been without a master, by name. It
     * includes the groups of the topology that {@link #brokers} omits because all their replicas
     * are down. Only Waystation reports it, from 1.2.0 on, and only to its own client.
     */
    public Map<String, Long> withoutMasterMs() {
        return withoutMasterMs;
    }

    /** Returns the broker groups by name. */
    public Map<String, BrokerData> brokers() {
        return brokers;
    }

    /** Returns the master address of each broker group that currently has a master. */
    public Set<String> masters() {
        Set<String> masters = new LinkedHashSet<>();
        for (BrokerData broker : brokers.values()) {
            String master = broker.addresses().get(MASTER);
            if (master != null) {
                masters.add(master);
            }
        }
        return masters;
    }

    /** Returns the broker group names by cluster. */
    public Map<String, List<String>> clusters() {
        Map<String, List<String>> clusters = new LinkedHashMap<>();
        for (BrokerData broker : brokers.values()) {
            clusters.computeIfAbsent(broker.cluster(), name -> new ArrayList<>())
                    .add(broker.brokerName());
        }
        return clusters;
    }
}
