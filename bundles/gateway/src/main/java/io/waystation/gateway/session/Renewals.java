package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException.Reason;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a session's messages invisible while its client works on them. Renewal keeps the receipt,
 * so the masters can continue it without this state; see {@link Holder}. Confined to the
 * connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Renewals {
    /** The invisible time that a delivery and each renewal get. */
    static final long LEASE_MS = 30_000;

    /** A third of the lease, so that one renewal can fail. */
    private static final long INTERVAL_MS = 10_000;

    private static final long AGE_NS_MAX = TimeUnit.HOURS.toNanos(3);
    private static final long FAREWELL_MS = 1_000;
    private static final int PER_TICK_MAX = 4_096;

    private final MasterLinks links;

    /**
     * In the order in which they are due. The masters' limit on open deliveries bounds the size.
     */
    private final LinkedHashMap<OpenDelivery, Lease> renewed = new LinkedHashMap<>();

    /**
     * The responses that the client may not have received, because it has settled no part of them.
     */
    private final Map<Attempt, List<OpenDelivery>> unconfirmed = new HashMap<>();

    /**
     * Identifies a request and its repeats.
     *
     * @param id the client's attempt id; empty if it gave none
     */
    record Attempt(String group, String topic, GroupName brokerGroup, int queueId, String id) {
        Attempt withoutId() {
            return new Attempt(group, topic, brokerGroup, queueId, "");
        }
    }

    private record Lease(Attempt attempt, long deliveredNs, long renewedNs) {}

    Renewals(MasterLinks links) {
        this.links = links;
    }

    /** Starts renewing the messages of a response. */
    void add(Attempt attempt, List<OpenDelivery> deliveries) {
        long nowNs = System.nanoTime();
        Lease lease = new Lease(attempt, nowNs, nowNs);
        deliveries.forEach(delivery -> renewed.putLast(delivery, lease));
        if (!attempt.id.isEmpty()) {
            unconfirmed.put(attempt, deliveries);
        }
    }

    boolean containsAll(List<OpenDelivery> deliveries) {
        return renewed.keySet().containsAll(deliveries);
    }

    void remove(OpenDelivery delivery) {
        Lease lease = renewed.remove(delivery);
        if (lease != null) {
            unconfirmed.remove(lease.attempt);
        }
    }

    /**
     * Stops renewing the response to an earlier request of this attempt, and returns its messages.
     * A client repeats an attempt only if it did not get that response.
     */
    List<OpenDelivery> removeLost(Attempt attempt) {
        List<OpenDelivery> lost = unconfirmed.getOrDefault(attempt, List.of());
        lost.forEach(this::remove);
        return lost;
    }

    void tick(long nowNs) {
        for (int i = 0; i < PER_TICK_MAX && !renewed.isEmpty(); i++) {
            Map.Entry<OpenDelivery, Lease> first = renewed.firstEntry();
            Lease lease = first.getValue();
            if (nowNs - lease.renewedNs < TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS)) {
                return;
            }
            if (nowNs - lease.deliveredNs > AGE_NS_MAX) {
                remove(first.getKey());
            } else {
                renewed.putLast(first.getKey(), new Lease(lease.attempt, lease.deliveredNs, nowNs));
                renew(first.getKey());
            }
        }
    }

    private void renew(OpenDelivery delivery) {
        delivery.renew(links, LEASE_MS, true, MasterCall.deadlineNs(INTERVAL_MS))
                .whenComplete((_, thrown) -> {
                    if (thrown != null && !isTemporary(Failures.of(thrown).reason())) {
                        remove(delivery);
                    }
                });
    }

    private static boolean isTemporary(Reason reason) {
        return reason == Reason.UNAVAILABLE
                || reason == Reason.IN_DOUBT
                || reason == Reason.BUSY
                || reason == Reason.RATE_LIMITED;
    }

    /**
     * Lets all messages expire soon. The delay leaves time for acknowledgements that are under way.
     */
    CompletableFuture<Void> giveUp(MasterLinks through) {
        long deadlineNs = MasterCall.deadlineNs(INTERVAL_MS);
        CompletableFuture<?>[] all =
                renewed.keySet().stream()
                        .map(delivery -> delivery.renew(through, FAREWELL_MS, false, deadlineNs))
                        .toArray(CompletableFuture<?>[]::new);
        renewed.clear();
        unconfirmed.clear();
        return CompletableFuture.allOf(all);
    }
}
