package io.waystation.broker.acl;

import io.waystation.broker.group.format.Names;
import io.waystation.internal.call.ReplicaCalls.Client;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.text.Text;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the clients that have recently sent a heartbeat, with their access key and the reason, if
 * any, for which access control rejects them. Thread-safe.
 */
public final class SeenClients {
    private static final int CLIENTS_MAX = 10_000;

    /** How long a client stays listed after its last heartbeat: three heartbeat intervals. */
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(90);

    private final NodeClock clock;
    private final Map<String, Seen> byId = new ConcurrentHashMap<>();

    private record Seen(Client client, long atNs) {}

    public SeenClients(NodeClock clock) {
        this.clock = clock;
    }

    /**
     * Records a client's heartbeat.
     *
     * @param accessKey the unverified access key in the request; empty if there is none
     * @param refusal the reason for rejecting the client; empty if it is allowed
     */
    void recordHeartbeat(String clientId, InetSocketAddress from, String accessKey, Text refusal) {
        String id = Names.printable(clientId);
        if (byId.size() < CLIENTS_MAX || byId.containsKey(id)) {
            String address = from.getAddress().getHostAddress();
            Client client = new Client(id, address, Names.printable(accessKey), refusal);
            byId.put(id, new Seen(client, clock.monotonicNs()));
        }
    }

    public void expire() {
        long nowNs = clock.monotonicNs();
        byId.values().removeIf(seen -> nowNs - seen.atNs > EXPIRY_NS);
    }

    public List<Client> list() {
        return byId.values().stream().map(Seen::client).toList();
    }
}
