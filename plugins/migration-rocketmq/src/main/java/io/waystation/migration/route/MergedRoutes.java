package io.waystation.migration.route;

import io.waystation.internal.route.RouteOverlay;
import io.waystation.migration.remote.Link;
import io.waystation.migration.remote.Links;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.MigrationStore;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Side;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.QueryAssignmentRequest;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Decides which side serves each topic. Until a topic moves, a client gets the same queues and
 * group members from either cluster's name servers, so the members of a group can change their
 * address one at a time. Thread-safe; does not block.
 */
public final class MergedRoutes implements RouteOverlay {
    private final MigrationStore store;
    private final Links links;

    private @Nullable SourceRoutes sourceRoutes;

    public MergedRoutes(MigrationStore store, Links links) {
        this.store = store;
        this.links = links;
    }

    @Override
    public boolean isReady() {
        return store.isKnown();
    }

    @Override
    public Optional<CompletableFuture<byte[]>> route(
            String topic, Function<String, Optional<byte[]>> own) {
        return store.current().flatMap(migration -> route(migration, topic, own));
    }

    private Optional<CompletableFuture<byte[]>> route(
            Migration migration, String topic, Function<String, Optional<byte[]>> own) {
        SourceRoutes source = source(migration);
        if (topic.equals(Names.AUTO_CREATE_TOPIC)) {
            // A new topic starts at RocketMQ, where all consumers find it. Every broker group has
            // the trace topic.
            return Optional.of(
                    merge(
                            topic,
                            source.find(topic),
                            own.apply(Names.TRACE_TOPIC),
                            both -> both.at(Placement.INITIAL)));
        }
        Optional<byte[]> here = own.apply(topic);
        if (migration.topics().containsKey(topic)) {
            Placement placement = migration.placement(topic);
            if (here.isEmpty() && placement.writer() == Side.WAYSTATION) {
                // A starting name server does not know this cluster's brokers yet.
                return Optional.empty();
            }
            return Optional.of(
                    merge(
                            topic,
                            lookUp(source, topic, placement),
                            here,
                            both -> both.at(placement)));
        }
        if (Names.isRetryTopic(topic) || Names.isDlqTopic(topic)) {
            boolean isSplit =
                    Names.isRetryTopic(topic)
                            && migration
                                    .splitGroups()
                                    .contains(topic.substring(Names.RETRY_PREFIX.length()));
            return Optional.of(
                    merge(
                            topic,
                            source.findIfAlive(topic),
                            here,
                            both -> isSplit ? both.at(Placement.INITIAL) : both.union()));
        }
        if (topic.endsWith(Names.REPLY_SUFFIX)) {
            return replyRoute(migration, topic, here, own.apply(Names.TRACE_TOPIC));
        }
        if (here.isEmpty()) {
            return Optional.of(
                    source.find(topic)
                            .thenApply(
                                    route -> route.orElseThrow(() -> SourceRoutes.noRoute(topic))));
        }
        return Optional.empty();
    }

    /**
     * A reply must pass a broker that knows the requester, which may not have joined. The route
     * also lists this cluster's brokers, or a producer that only replies could never join.
     */
    private Optional<CompletableFuture<byte[]>> replyRoute(
            Migration migration, String topic, Optional<byte[]> here, Optional<byte[]> ownBrokers) {
        if (here.isPresent()
                && migration.topics().values().stream()
                        .allMatch(each -> each.settledAt(Side.WAYSTATION))) {
            return Optional.empty();
        }
        SourceRoutes source = source(migration);
        return Optional.of(
                merge(
                        topic,
                        here.isEmpty() ? source.find(topic) : source.findIfAlive(topic),
                        here.or(() -> ownBrokers),
                        both ->
                                here.isPresent() && both.rocketMq().queues().isEmpty()
                                        ? both.union()
                                        : both.at(Placement.INITIAL)));
    }

    /**
     * After an error a client keeps its route, whereas a partial one makes a broadcasting consumer
     * drop its backlog.
     */
    private static CompletableFuture<Optional<byte[]>> lookUp(
            SourceRoutes source, String topic, Placement placement) {
        if (placement.settledAt(Side.WAYSTATION)) {
            return source.findIfAlive(topic);
        }
        return placement.writer() == Side.WAYSTATION
                ? source.findUnlessDown(topic)
                : source.find(topic);
    }

    private static CompletableFuture<byte[]> merge(
            String topic,
            CompletableFuture<Optional<byte[]>> source,
            Optional<byte[]> own,
            Function<RouteMerge, TopicRouteData> rule) {
        return source.thenApply(route -> {
            TopicRouteData merged = rule.apply(new RouteMerge(decode(route), decode(own)));
            if (merged.queues().isEmpty()) {
                throw SourceRoutes.noRoute(topic);
            }
            return merged.encode();
        });
    }

    private static TopicRouteData decode(Optional<byte[]> route) {
        return route.map(TopicRouteData::decode).orElse(RouteMerge.ABSENT);
    }

    @Override
    public Optional<CompletableFuture<byte[]>> members(String consumerGroup) {
        return store.current()
                .filter(migration -> migration.splitGroups().contains(consumerGroup))
                .map(migration ->
                        source(migration)
                                .relay(
                                        Names.retryTopic(consumerGroup),
                                        RemotingCommand.request(
                                                        RequestCode.GET_CONSUMER_LIST_BY_GROUP)
                                                .add("consumerGroup", consumerGroup)));
    }

    @Override
    public Optional<CompletableFuture<byte[]>> assignment(byte[] request) {
        return store.current()
                .flatMap(migration -> {
                    String topic = QueryAssignmentRequest.decode(request).topic();
                    return Optional.ofNullable(migration.topics().get(topic))
                            .filter(placement -> !placement.reads(Side.WAYSTATION))
                            .map(_ ->
                                    source(migration)
                                            .relay(
                                                    topic,
                                                    RemotingCommand.request(
                                                                    RequestCode.QUERY_ASSIGNMENT)
                                                            .withBody(request)));
                });
    }

    private synchronized SourceRoutes source(Migration migration) {
        Link link = links.to(migration.source());
        if (sourceRoutes == null || !sourceRoutes.link().equals(link)) {
            sourceRoutes = new SourceRoutes(link);
        }
        return sourceRoutes;
    }
}
