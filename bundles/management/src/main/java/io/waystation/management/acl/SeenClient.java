package io.waystation.management.acl;

import io.waystation.management.connect.ReplicaFacts;
import io.waystation.spi.status.BrokerStatus;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A client that has sent brokers heartbeats in the last 90 seconds.
 *
 * @param accessKey as it says; empty: it has none
 * @param refusal what access control has against it, for people; empty: nothing
 */
public record SeenClient(String id, String address, String accessKey, String refusal) {

    /** Of what brokers say; one of them is enough to refuse it. */
    static List<SeenClient> of(Collection<ReplicaFacts> brokers) {
        Map<String, SeenClient> all = new TreeMap<>();
        for (ReplicaFacts broker : brokers) {
            for (BrokerStatus.Client client : broker.status().clients()) {
                all.merge(
                        client.id(),
                        new SeenClient(
                                client.id(),
                                client.address(),
                                client.accessKey(),
                                client.refusal()),
                        (one, other) -> one.refusal.isEmpty() ? other : one);
            }
        }
        return List.copyOf(all.values());
    }
}
