package io.waystation.management.security.acl;

import io.waystation.internal.status.BrokerStatus;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.spi.text.Text;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A client that has sent a heartbeat to a broker in the last 90 seconds.
 *
 * @param accessKey the access key that the client reports; empty if it has none
 * @param refusal the human-readable reason why access control rejects the client; empty if it is
 *     accepted
 */
public record SeenClient(String id, String address, String accessKey, Text refusal) {

    /**
     * Merges the clients that the brokers report. A client counts as rejected if any broker rejects
     * it.
     */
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
