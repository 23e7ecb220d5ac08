package io.waystation.management.security.acl;

import io.waystation.internal.call.ReplicaCalls.Client;
import io.waystation.internal.call.ReplicaCalls.Clients;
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
    static List<SeenClient> of(Collection<Clients> brokers) {
        Map<String, SeenClient> all = new TreeMap<>();
        for (Clients broker : brokers) {
            for (Client client : broker.clients()) {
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
