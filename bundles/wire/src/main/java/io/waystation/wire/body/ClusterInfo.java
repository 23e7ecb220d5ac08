package io.waystation.wire.body;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The response body of GET_BROKER_CLUSTER_INFO: all broker groups and clusters. */
public final class ClusterInfo {

    private static final Long MASTER = 0L;

    private final Map<String, BrokerData> brokers;

    public ClusterInfo(List<BrokerData> brokers) {
        Map<String, BrokerData> byName = new LinkedHashMap<>();
        for (BrokerData broker : brokers) {
            byName.put(broker.brokerName(), broker);
        }
        this.brokers = Collections.unmodifiableMap(byName);
    }

    /** Decodes the response body of GET_BROKER_CLUSTER_INFO. */
    public static ClusterInfo decode(byte[] body) {
        Map<String, BrokerData> table =
                JsonReader.object(body).map("brokerAddrTable", BrokerData::decode);
        return new ClusterInfo(new ArrayList<>(table.values()));
    }

    public byte[] encode() {
        Map<String, List<String>> clusters = clusters();
        return JsonWriter.object(
                out ->
                        out.map("brokerAddrTable", brokers, BrokerData::write)
                                .object("clusterAddrTable", in -> clusters.forEach(in::texts)));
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
