package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.site.SiteFence;
import io.waystation.internal.health.LocalReplicas;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.spi.GroupName;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Describes the brokers of this node that accept connections. Thread-safe. */
record HostedReplicas(Supplier<Collection<HostedGroup>> groups) implements LocalReplicas {

    private Stream<Broker> brokers() {
        return groups.get().stream().flatMap(group -> group.listeningBroker().stream());
    }

    @Override
    public List<Endpoint> endpoints() {
        return brokers().map(HostedReplicas::describe).toList();
    }

    private static Endpoint describe(Broker broker) {
        GroupEngine engine = broker.engine();
        SiteFence fence = engine.site().fence();
        return new Endpoint(
                engine.setup().group().value(),
                broker.addresses(),
                fence.setup().isKnown() && !fence.isOwner());
    }

    @Override
    public CompletableFuture<BrokerStatus> status(GroupName group) {
        return brokers()
                .filter(broker -> broker.engine().setup().group().equals(group))
                .findAny()
                .map(Broker::readStatus)
                .orElse(CompletableFuture.completedFuture(BrokerStatus.NONE));
    }
}
