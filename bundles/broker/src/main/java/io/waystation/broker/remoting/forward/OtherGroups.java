package io.waystation.broker.remoting.forward;

import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.message.Names;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Calls the masters of other broker groups on behalf of a client, with that client's permissions.
 * Non-blocking; called on the client's I/O thread.
 */
public final class OtherGroups {
    /** Leaves time to respond to RocketMQ's clients, which wait for 3 s. */
    private static final long TIMEOUT_MS = 2_000;

    private final BrokerContext context;
    private final MasterConnector connector;
    private final ClientAccess access;

    /** A client's connections by address, which close with its own. */
    private record Links(Map<String, CompletableFuture<RemotingChannel>> byAddress) {}

    OtherGroups(BrokerContext context, MasterConnector connector, ClientAccess access) {
        this.context = context;
        this.connector = connector;
        this.access = access;
    }

    /** Returns the other groups that may have a topic, including those that are down. */
    public Set<GroupName> mayHave(String topic) {
        Map<GroupName, TopicRoute> hosts = context.routes().lastKnownQueues(topic);
        boolean isAutomatic = hosts.values().stream().anyMatch(TopicRoute::isAutomatic);
        // Every master publishes the trace topic, so without it nothing is known about a group.
        Set<GroupName> known = context.routes().lastKnownQueues(Names.TRACE_TOPIC).keySet();
        Set<GroupName> groups = new LinkedHashSet<>(context.routes().queues(topic).keySet());
        context.options().topology().clusterGroups().stream()
                .filter(group -> isAutomatic || hosts.containsKey(group) || !known.contains(group))
                .forEach(groups::add);
        groups.remove(context.options().group());
        return groups;
    }

    /**
     * Sends a request to a group's master. The caller must release the response.
     *
     * @param cause the client's request, which access control has admitted
     */
    public CompletableFuture<RemotingCommand> call(
            GroupName group,
            RemotingCommand request,
            RemotingChannel client,
            RemotingCommand cause) {
        String address = masterOf(group);
        if (address == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("it has no master"));
        }
        new Registration(client, access)
                .signLike(cause, request.withRemark(SendRequestHeader.FOR_MASTER));
        return link(address, client).thenCompose(master -> master.call(request, TIMEOUT_MS));
    }

    private @Nullable String masterOf(GroupName group) {
        return context.routes().replicas(group).stream()
                .filter(route -> route.brokerId() == BrokerOptions.Replicas.MASTER_ID)
                .map(BrokerRoute::address)
                .findFirst()
                .orElse(null);
    }

    private CompletableFuture<RemotingChannel> link(String address, RemotingChannel client) {
        Links links = client.attribute(Links.class);
        if (links == null) {
            links = new Links(new HashMap<>());
            client.attach(Links.class, links);
        }
        CompletableFuture<RemotingChannel> link = links.byAddress.get(address);
        if (link == null
                || link.isCompletedExceptionally()
                || (link.isDone() && !link.join().isOpen())) {
            link = connector.connect(address, client);
            links.byAddress.put(address, link);
            var _ = link.thenAccept(master -> client.onClose(master::close));
        }
        return link;
    }
}
