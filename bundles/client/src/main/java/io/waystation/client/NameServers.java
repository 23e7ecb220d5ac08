package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.header.RouteRequestHeader;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends requests to the cluster's name servers with failover. A server that does not respond moves
 * to the end of the list. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class NameServers {

    private final Connections connections;
    private final PublishedAddresses published;
    private final int timeoutMs;
    private final boolean isOwnBrokersOnly;

    /** The addresses in the order in which they are tried. The list is replaced, never modified. */
    private volatile List<String> addresses;

    /**
     * The servers that did not respond to their last request. They stay at the end of the address
     * list.
     */
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    NameServers(ClientOptions options, Connections connections, PublishedAddresses published) {
        this.published = published;
        this.connections = connections;
        isOwnBrokersOnly = options.isOwnBrokersOnly();
        List<String> order = new ArrayList<>(options.nameServers());
        // A random rotation spreads clients that start together over the name servers.
        Collections.rotate(order, ThreadLocalRandom.current().nextInt(order.size()));
        addresses = order;
        // With several name servers, limit the request timeout to the connect timeout, so that the
        // client quickly fails over from an unresponsive one.
        timeoutMs =
                order.size() == 1
                        ? options.callTimeoutMs()
                        : Math.min(options.callTimeoutMs(), options.connectTimeoutMs());
    }

    /**
     * Fetches a topic's route, and fails with NOT_FOUND if no broker has the topic. A Waystation
     * name server also notifies this client of later changes.
     */
    CompletableFuture<TopicRouteData> route(String topic) {
        return invoke(
                () ->
                        RemotingCommand.request(
                                        RequestCode.GET_ROUTEINFO_BY_TOPIC, Serialization.BINARY)
                                .add("topic", topic)
                                .add("acceptStandardJsonOnly", true)
                                .addIfPresent(
                                        RouteRequestHeader.OWN_BROKERS,
                                        isOwnBrokersOnly ? "true" : null)
                                .add(RouteRequestHeader.NODE_ADDRESSES, true)
                                .add(RouteRequestHeader.WATCH, true),
                response -> adopt(TopicRouteData.decode(response.bodyBytes())));
    }

    private TopicRouteData adopt(TopicRouteData route) {
        return new TopicRouteData(
                published.adopt(route.brokers()), route.queues(), route.orderTopicConf());
    }

    private ClusterInfo adopt(ClusterInfo cluster) {
        return new ClusterInfo(
                published.adopt(cluster.brokers().values()), cluster.withoutMasterMs());
    }

    /** Fetches the broker groups and their addresses. */
    CompletableFuture<ClusterInfo> cluster() {
        return invoke(
                () ->
                        RemotingCommand.request(
                                        RequestCode.GET_BROKER_CLUSTER_INFO, Serialization.BINARY)
                                .add(RouteRequestHeader.NODE_ADDRESSES, true),
                response -> adopt(ClusterInfo.decode(response.bodyBytes())));
    }

    /**
     * Sends a request to a name server, and fails unless the response reports success. If a name
     * server fails, the request is sent to the next one, so it must be idempotent.
     */
    <T> CompletableFuture<T> invoke(
            Supplier<RemotingCommand> request, Function<RemotingCommand, T> read) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(request, read, addresses.iterator(), result);
        return result;
    }

    private <T> void attempt(
            Supplier<RemotingCommand> request,
            Function<RemotingCommand, T> read,
            Iterator<String> untried,
            CompletableFuture<T> result) {
        String address = untried.next();
        connections
                .invokeForSuccess(address, request.get(), timeoutMs, read)
                .whenComplete((value, thrown) -> {
                    if (thrown == null) {
                        unreachable.remove(address);
                        result.complete(value);
                        return;
                    }
                    WaystationException failure = Failures.of(thrown);
                    boolean responded = !isServerFailure(failure.failure());
                    if (!responded) {
                        markUnreachable(address);
                    }
                    if (responded || !untried.hasNext()) {
                        result.completeExceptionally(failure);
                    } else {
                        attempt(request, read, untried, result);
                    }
                });
    }

    /** Marks a server as unreachable and moves it to the end of the list. */
    private synchronized void markUnreachable(String address) {
        unreachable.add(address);
        List<String> order = new ArrayList<>(addresses);
        order.remove(address);
        order.add(address);
        addresses = order;
    }

    /**
     * Moves the first name server in the list behind the other reachable ones, so that the next
     * request goes to a different name server.
     */
    synchronized void rotate() {
        List<String> order = new ArrayList<>(addresses);
        String first = order.remove(0);
        int end = order.size();
        while (end > 0 && unreachable.contains(order.get(end - 1))) {
            end--;
        }
        order.add(end, first);
        addresses = order;
    }

    /**
     * Returns whether a failure is specific to one server, so that another server might succeed.
     */
    static boolean isServerFailure(Failure failure) {
        return failure == Failure.UNAVAILABLE
                || failure == Failure.UNCERTAIN
                || failure == Failure.OVERLOADED;
    }

    @Override
    public String toString() {
        return String.join(";", addresses);
    }
}
