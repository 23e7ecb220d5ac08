package io.waystation.broker.acl;

import io.waystation.broker.group.Names;
import io.waystation.spi.env.NodeClock;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Who has sent heartbeats lately, by which access key, and what access control has against it.
 * Thread-safe.
 */
public final class SeenClients {
    private static final int CLIENTS_MAX = 10_000;

    /** Three heartbeats. */
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(90);

    private final NodeClock clock;
    private final Map<String, Seen> byId = new ConcurrentHashMap<>();

    private record Seen(String facts, long atNs) {}

    public SeenClients(NodeClock clock) {
        this.clock = clock;
    }

    /**
     * @param accessKey as it says; empty: none
     * @param refusal empty: there is nothing against it
     */
    void heard(String clientId, InetSocketAddress from, String accessKey, String refusal) {
        String id = Names.printable(clientId);
        if (byId.size() < CLIENTS_MAX || byId.containsKey(id)) {
            String facts =
                    String.join(
                            "\t",
                            from.getAddress().getHostAddress(),
                            Names.printable(accessKey),
                            refusal);
            byId.put(id, new Seen(facts, clock.monotonicNs()));
        }
    }

    public void expire() {
        long nowNs = clock.monotonicNs();
        byId.values().removeIf(seen -> nowNs - seen.atNs > KEPT_NS);
    }

    /** By {@code client } and its id: address, access key and refusal, with tabs between them. */
    public Map<String, String> facts() {
        Map<String, String> all = new TreeMap<>();
        byId.forEach((id, seen) -> all.put("client " + id, seen.facts));
        return all;
    }
}
