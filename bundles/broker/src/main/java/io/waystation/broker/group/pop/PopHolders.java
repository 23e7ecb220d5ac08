package io.waystation.broker.group.pop;

import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopHolder;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which {@linkplain PopHolder holders} are running and which responses have reached them,
 * and decides which deliveries to renew. Confined to the group's executor.
 */
final class PopHolders {
    /** How long deliveries outlast their client's last call. Some clients call only every 30 s. */
    private static final long LEASE_MS = 45_000;

    /** Less than a gateway leaves while it renews a delivery itself. */
    private static final long REMAINING_MS_MIN = 15_000;

    /** Most messages are settled sooner, and need no further entry. */
    private static final long AGE_MS_MIN = 2_000;

    /** A consumer retries an ordered message itself, for hours. */
    private static final long ORDERED_AGE_MS_MAX = TimeUnit.HOURS.toMillis(3);

    private static final long UNORDERED_AGE_MS_MAX = TimeUnit.MINUTES.toMillis(15);
    private static final long EXTENSION_MS_MIN = 1_000;
    private static final int ENTRIES_MAX = 65_536;

    private final NodeClock clock;

    // Both maps hold the time of the last report, oldest first.
    private final SequencedMap<Client, Long> running = new LinkedHashMap<>();
    private final SequencedMap<Response, Long> arrived = new LinkedHashMap<>();

    private record Client(String group, long id) {}

    private record Response(Client client, long id) {}

    PopHolders(NodeClock clock) {
        this.clock = clock;
    }

    void running(String group, @Nullable PopHolder holder) {
        if (holder != null) {
            note(running, new Client(group, holder.client()));
        }
    }

    /** Records that a client is running, and has received the given responses. */
    void confirm(String group, long clientId, List<Long> responses) {
        Client client = new Client(group, clientId);
        note(running, client);
        responses.forEach(id -> note(arrived, new Response(client, id)));
    }

    /** Records that a client has used a receipt, which proves that its response has arrived. */
    void used(PopDelivery delivery) {
        PopHolder holder = delivery.holder();
        if (holder != null) {
            confirm(delivery.receipt().group(), holder.client(), List.of(holder.response()));
        }
    }

    private <K> void note(SequencedMap<K, Long> times, K key) {
        times.putLast(key, clock.monotonicNs());
        if (times.size() > ENTRIES_MAX) {
            times.pollFirstEntry();
        }
    }

    /** Forgets old reports, and returns whether any client is left. */
    boolean expire() {
        for (SequencedMap<?, Long> times : List.of(running, arrived)) {
            while (!times.isEmpty() && elapsedMs(times.firstEntry().getValue()) > LEASE_MS) {
                times.pollFirstEntry();
            }
        }
        return !running.isEmpty();
    }

    /** Returns the delivery with a longer invisible time, or null if it gets none now. */
    @Nullable PopDelivery renewal(PopDelivery delivery) {
        PopHolder holder = delivery.holder();
        if (holder == null) {
            return null;
        }
        long ageMs = clock.wallMs() - delivery.receipt().popTimeMs();
        if (ageMs < AGE_MS_MIN
                || ageMs > (delivery.isOrdered() ? ORDERED_AGE_MS_MAX : UNORDERED_AGE_MS_MAX)) {
            return null;
        }
        Client client = new Client(delivery.receipt().group(), holder.client());
        // A confirmation is stored at once, for the next master.
        boolean isDue =
                holder.isConfirmed()
                        ? delivery.invisibleMs() - ageMs < REMAINING_MS_MIN
                        : arrived.containsKey(new Response(client, holder.response()));
        Long seenNs = isDue ? running.get(client) : null;
        if (seenNs == null) {
            return null;
        }
        long invisibleMs = ageMs + LEASE_MS - elapsedMs(seenNs);
        return invisibleMs - delivery.invisibleMs() < EXTENSION_MS_MIN
                ? null
                : delivery.renewed(
                        delivery.receipt().popTimeMs(), invisibleMs, false, holder.confirmed());
    }

    private long elapsedMs(long sinceNs) {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - sinceNs);
    }
}
