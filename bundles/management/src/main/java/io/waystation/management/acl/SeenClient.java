package io.waystation.management.acl;

import io.waystation.management.connect.ReplicaFacts;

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

    private static final String CLIENT = "client ";

    /** Of what brokers say; one of them is enough to refuse it. */
    static List<SeenClient> of(Collection<ReplicaFacts> brokers) {
        Map<String, SeenClient> all = new TreeMap<>();
        for (ReplicaFacts broker : brokers) {
            broker.facts()
                    .forEach(
                            (name, facts) -> {
                                if (name.startsWith(CLIENT)) {
                                    all.merge(
                                            name,
                                            of(name.substring(CLIENT.length()), facts),
                                            (one, other) -> one.refusal.isEmpty() ? other : one);
                                }
                            });
        }
        return List.copyOf(all.values());
    }

    private static SeenClient of(String id, String facts) {
        String[] parts = facts.split("\t", 3);
        return new SeenClient(id, parts[0], parts[1], parts[2]);
    }
}
