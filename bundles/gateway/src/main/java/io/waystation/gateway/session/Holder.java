package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WaystationRequestCode;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tells masters that a client is running and which responses it has received. They then renew those
 * messages after this session has ended. Protocols do not confirm responses, so their arrival is
 * inferred from the client's later calls. Confined to the connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Holder {
    /** A call that comes this long after a response shows that the connection has carried it. */
    private static final long TRANSIT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long TIMEOUT_MS = 1_000;

    private final long client;
    private final MasterLinks links;
    private final Renewals renewals;
    private final CallLimit calls;
    private final List<Response> unreported = new ArrayList<>();

    /** The last unreported response from each queue, until the client asks for the next. */
    private final Map<Renewals.Attempt, Response> latest = new HashMap<>();

    private record Response(
            long id, Renewals.Attempt queue, List<OpenDelivery> deliveries, long sentNs) {}

    Holder(String clientId, MasterLinks links, Renewals renewals, CallLimit calls) {
        client = hash(clientId);
        this.links = links;
        this.renewals = renewals;
        this.calls = calls;
    }

    /** All nodes and releases must compute the same value. */
    private static long hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits();
    }

    /** Names the client in a POP request, and returns the id of its response. */
    long mark(RemotingCommand pop, Renewals.Attempt attempt, boolean isOrdered) {
        latest.remove(attempt.withoutId());
        // Only an ordered repeat gets the same messages.
        long id =
                isOrdered && !attempt.id().isEmpty()
                        ? hash(attempt.id())
                        : ThreadLocalRandom.current().nextLong();
        pop.add(WaystationRequestCode.HOLDER_FIELD, client)
                .add(WaystationRequestCode.RESPONSE_FIELD, id);
        return id;
    }

    void sent(long id, Renewals.Attempt attempt, List<OpenDelivery> deliveries) {
        Response response = new Response(id, attempt.withoutId(), deliveries, System.nanoTime());
        unreported.add(response);
        latest.put(response.queue, response);
    }

    /** Forgets the responses that were returned, or that a settlement has confirmed. */
    void tick() {
        removeIf(response -> !renewals.containsAll(response.deliveries));
    }

    /**
     * Reports the responses that have arrived. Call it only when all are written.
     *
     * @param usedNs the time of the client's last call
     * @param isLast whether the session is ending, so that it cannot wait for settlements
     */
    void confirm(long usedNs, boolean isLast) {
        tick();
        long nowNs = System.nanoTime();
        for (Response response :
                removeIf(each ->
                        (isLast || nowNs - each.sentNs > TRANSIT_NS) && hasArrived(each, usedNs))) {
            GroupName master = response.queue.brokerGroup();
            MasterCall.to(
                    links,
                    master,
                    MasterCall.deadlineNs(Renewals.LEASE_MS),
                    () ->
                            request(master, response.queue.group())
                                    .add(WaystationRequestCode.RESPONSE_FIELD, response.id),
                    _ -> true);
        }
    }

    private boolean hasArrived(Response response, long usedNs) {
        // A proxy such as nginx uses a connection for one call at a time, so no call need follow.
        return !calls.haveOverlapped()
                || !response.equals(latest.get(response.queue))
                || usedNs - response.sentNs > TRANSIT_NS;
    }

    private List<Response> removeIf(Predicate<Response> condition) {
        List<Response> removed = new ArrayList<>();
        unreported.removeIf(response -> condition.test(response) && removed.add(response));
        removed.forEach(response -> latest.remove(response.queue, response));
        return removed;
    }

    /** Reports the client to a topic's masters. One that fails gets the next report. */
    CompletableFuture<Void> keepAlive(String group, String topic) {
        long deadlineNs = MasterCall.deadlineNs(TIMEOUT_MS);
        return CompletableFuture.allOf(
                links.routes().known(topic).keySet().stream()
                        .map(master ->
                                MasterCall.to(
                                                links,
                                                master,
                                                deadlineNs,
                                                () -> request(master, group),
                                                _ -> true)
                                        .exceptionally(_ -> false))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private RemotingCommand request(GroupName master, String group) {
        return MasterLink.request(WaystationRequestCode.KEEP_DELIVERIES, master)
                .add("consumerGroup", group)
                .add(WaystationRequestCode.HOLDER_FIELD, client);
    }
}
