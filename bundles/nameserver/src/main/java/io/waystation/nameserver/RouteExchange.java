package io.waystation.nameserver;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.LifecycleService;
import com.hazelcast.topic.ITopic;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.TopicRoute;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.nameserver.SharedEntry.Replica;
import io.waystation.nameserver.SharedEntry.Topics;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Shares routes between the name servers of a cluster. Routes that this node's brokers publish go
 * into the local {@link RouteTable} and to the other name servers; routes received from those go
 * into the table too.
 *
 * <p>Hazelcast is only the transport. Requests are served from the table, and entries are merged by
 * (term, sequence) regardless of their order of arrival. Each node resends its own entries
 * periodically and whenever a member joins, which repairs lost messages and partitions. {@link
 * BrokerFailureDetector} decides when a broker has failed.
 *
 * <p>Thread-safe. Publishing does not block, because a dedicated thread communicates with the other
 * members.
 */
final class RouteExchange implements RouteRegistry, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RouteExchange.class);
    private static final long TICK_MS = 1_000;
    private static final int TICKS_PER_HEARTBEAT = 2;
    static final long HEARTBEAT_INTERVAL_MS = TICKS_PER_HEARTBEAT * TICK_MS;
    private static final int TICKS_PER_REPAIR = 30;
    private static final int TICKS_PER_CLIENT_DISCONNECT = 30;

    /**
     * How many times all entries are resent, once a second, after a member joins. One send is not
     * enough, because the new member may not be listening yet.
     */
    private static final int RESEND_TICKS = 5;

    private static final long STOP_TIMEOUT_MS = 5_000;
    private static final long INITIAL_SYNC_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private final RouteTable table;
    private final NodeId node;
    private final Supplier<List<String>> members;
    private final @Nullable MemberConnections connections;
    private final MemberSupervisor member;
    private final LocalRoutes localRoutes;
    private final BrokerFailureDetector failureDetector;
    private final ScheduledExecutorService thread;

    /** The nodes from which route entries have been received. Guarded by this set's monitor. */
    private final Set<NodeId> owners = new HashSet<>();

    /**
     * The latest route entry received from other name servers, by entry key. Confined to the
     * exchange thread.
     */
    private final Map<String, SharedEntry> received = new HashMap<>();

    private long sentSequence;
    private int ticks;
    private int resendsLeft;
    private int partitionTick;
    private boolean isPartitioned;

    private volatile Runnable disconnectClients = () -> {};

    /**
     * Joins the other name servers, and blocks as {@link MemberSupervisor#start} does. Until it has
     * joined, only this node's routes are served.
     *
     * @param table the table from which this name server serves routes
     * @param failureDetector is notified of the received broker heartbeats and shutdowns
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The periodic task's future can be ignored,
    // because shutting down the executor cancels the
    // task.
    RouteExchange(RouteTable table, MemberOptions options, BrokerFailureDetector failureDetector) {
        this.table = table;
        this.node = options.node();
        this.members = options.members();
        this.failureDetector = failureDetector;
        localRoutes = new LocalRoutes(node, System.currentTimeMillis());
        sentSequence = localRoutes.sequence();
        SecretHandshake handshake = options.handshake();
        connections = handshake == null ? null : new MemberConnections(handshake);
        thread =
                Executors.newSingleThreadScheduledExecutor(
                        task -> Thread.ofPlatform().name("routes").daemon().unstarted(task));
        member = new MemberSupervisor(options, connections, this::listen);
        member.start();
        thread.scheduleWithFixedDelay(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void listen(Cluster cluster, ITopic<byte[]> routes) {
        routes.addMessageListener(message -> execute(() -> receive(message.getMessageObject())));
        cluster.addMembershipListener(new MembershipHandler());
        execute(() -> resendsLeft = RESEND_TICKS);
    }

    /**
     * Waits until every other member has sent its entries, so that this name server does not start
     * with incomplete routes. Members send them whenever a new member joins. The wait is limited to
     * five seconds, because a member may have no entries.
     */
    void awaitInitialSync() {
        Set<NodeId> others =
                member.members().stream()
                        .filter(other -> !other.localMember())
                        .map(other -> other.getAttribute(HazelcastMember.NODE_ATTRIBUTE))
                        .filter(Objects::nonNull)
                        .map(NodeId::new)
                        .collect(Collectors.toSet());
        long deadlineNs = System.nanoTime() + INITIAL_SYNC_TIMEOUT_NS;
        synchronized (owners) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(INITIAL_SYNC_TIMEOUT_NS);
            while (!owners.containsAll(others) && leftMs > 0) {
                try {
                    owners.wait(leftMs);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
                leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
            }
        }
    }

    @Override
    public PublishedAddress publishedAddress(GroupName group) {
        return table.publishedAddress(group);
    }

    @Override
    public void publish(BrokerRoute route, String externalAddress, PublishedAddress published) {
        table.publish(route, externalAddress, published);
        localRoutes.publish(route, externalAddress, published);
        execute(this::send);
    }

    @Override
    public void publishTopics(GroupName group, Term term, Collection<TopicRoute> topics) {
        if (localRoutes.isNewTerm(group, term)) {
            table.replaceTopics(group, term, topics, topic -> true);
        } else {
            table.publishTopics(group, term, topics);
        }
        localRoutes.publishTopics(group, term, topics);
        execute(this::send);
    }

    @Override
    public void withdrawTopics(GroupName group, Term term, Collection<String> topics) {
        table.withdrawTopics(group, term, topics);
        localRoutes.withdrawTopics(group, term, topics);
        execute(this::send);
    }

    @Override
    public void withdraw(GroupName group, NodeId from, Term term) {
        table.withdraw(group, from, term);
        localRoutes.withdraw(group, from, term);
        execute(this::send);
    }

    @Override
    public void setIsolated(boolean isIsolated) {
        table.setIsolated(isIsolated);
    }

    @Override
    public boolean isIsolated() {
        return table.isIsolated();
    }

    @Override
    public RouteOverlay overlay() {
        return table.overlay();
    }

    @Override
    public Collection<BrokerRoute> replicas(GroupName group) {
        return table.replicas(group);
    }

    @Override
    public Map<GroupName, TopicRoute> queues(String topic) {
        return table.queues(topic);
    }

    @Override
    public boolean isOfferedToProducers(GroupName group) {
        return table.isOfferedToProducers(group);
    }

    @Override
    public Map<GroupName, TopicRoute> lastKnownQueues(String topic) {
        return table.lastKnownQueues(topic);
    }

    @Override
    public Set<String> localFirstTopics() {
        return table.localFirstTopics();
    }

    @Override
    public Map<String, TopicRoute> automaticTopics() {
        return table.automaticTopics();
    }

    /**
     * Registers the action that disconnects all clients. It runs when this name server may be
     * partitioned from the others, and periodically while that lasts. Clients then try another name
     * server, which may have newer routes. They reconnect to this one if no other is reachable.
     */
    void onPartition(Runnable disconnectClients) {
        this.disconnectClients = disconnectClients;
    }

    BrokerFailureDetector failureDetector() {
        return failureDetector;
    }

    /** Returns the number of currently reachable members, including this one. */
    int reachableMembers() {
        return Math.max(1, member.members().size());
    }

    /** Returns how the open connections to the other name servers are protected. */
    RouteEncryption encryption() {
        return connections == null ? RouteEncryption.PLAINTEXT : connections.encryption();
    }

    /** Sends pending changes and leaves the cluster, in bounded time. */
    @Override
    public void close() {
        execute(this::send);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        member.stop(LifecycleService::shutdown);
    }

    /** Stops without notifying the other members, as in a process crash. For tests only. */
    void terminate() {
        thread.shutdownNow();
        member.stop(LifecycleService::terminate);
    }

    // The methods below run on the exchange thread.

    private void tick() {
        try {
            ticks++;
            if (connections != null && connections.followSecrets()) {
                resendsLeft = RESEND_TICKS;
            }
            if (ticks % TICKS_PER_HEARTBEAT == 0) {
                localRoutes.heartbeat();
            }
            if (ticks % TICKS_PER_REPAIR == 0 || resendsLeft > 0) {
                resendsLeft = Math.max(0, resendsLeft - 1);
                resendAll();
            }
            send();
            checkPartition();
            if (isPartitioned && (ticks - partitionTick) % TICKS_PER_CLIENT_DISCONNECT == 0) {
                disconnectClients.run();
            }
            failureDetector.poll(isPartitioned);
        } catch (RuntimeException e) {
            LOG.warn("Failed to exchange routes: {}", e.toString());
        }
    }

    /**
     * Sends the other name servers this node's route entries that have changed since the last call.
     */
    private void send() {
        long sequence = localRoutes.sequence();
        if (sequence == sentSequence) {
            return;
        }
        localRoutes.changedSince(sentSequence).forEach(this::broadcast);
        sentSequence = sequence;
    }

    private void resendAll() {
        localRoutes.changedSince(0).forEach(this::broadcast);
    }

    private void broadcast(SharedEntry entry) {
        member.publish(entry.encode());
    }

    private void receive(byte[] value) {
        SharedEntry entry = read(value);
        if (entry == null || entry.owner().equals(node)) {
            return;
        }
        String key = entry.content().key();
        if (!entry.isNewerThan(received.get(key))) {
            return;
        }
        received.put(key, entry);
        apply(entry);
        if (!lacksTopics(entry)) {
            synchronized (owners) {
                owners.add(entry.owner());
                owners.notifyAll();
            }
        }
    }

    /**
     * Returns whether the entry is a heartbeat from a master whose topic list this name server has
     * not received. That happens if the topics were sent before this name server was listening.
     */
    private boolean lacksTopics(SharedEntry entry) {
        if (!(entry.content() instanceof Replica replica)
                || !replica.isPresent()
                || replica.route().brokerId() != GroupRoute.MASTER_ID) {
            return false;
        }
        SharedEntry topics = received.get(new Topics(replica.route().group(), 0, List.of()).key());
        return topics == null || topics.term().compareTo(entry.term()) < 0;
    }

    private void apply(SharedEntry entry) {
        switch (entry.content()) {
            case Replica replica -> receive(replica);
            case Topics topics ->
                    table.replaceTopics(
                            topics.group(),
                            entry.term(),
                            topics.topics(),
                            topic -> SharedEntry.bucketOf(topic) == topics.bucket());
        }
    }

    private static @Nullable SharedEntry read(byte[] value) {
        try {
            return SharedEntry.decode(value);
        } catch (WaystationException e) {
            LOG.warn("{}", e.getMessage());
            return null;
        }
    }

    private void receive(Replica replica) {
        BrokerRoute route = replica.route();
        if (replica.isPresent()) {
            warnOfDuplicateMaster(route);
            table.publish(route, replica.externalAddress(), replica.published());
            failureDetector.onHeartbeat(route);
        } else {
            table.withdraw(route.group(), route.node(), route.term());
            failureDetector.onShutdown(route);
        }
    }

    private void warnOfDuplicateMaster(BrokerRoute route) {
        if (route.brokerId() == GroupRoute.MASTER_ID && localRoutes.isMasterOf(route.group())) {
            LOG.error(
                    "Node {} is master of group {} too, as this node is. Unless the master has"
                            + " just changed, give each its own broker.group",
                    route.node().value(),
                    route.group().value());
        }
    }

    /**
     * Updates the partition flag. This name server may be partitioned if it reaches at most half of
     * the members.
     */
    private void checkPartition() {
        int seen = reachableMembers();
        int membersExpected = members.get().size();
        boolean isPartitionedNow = seen * 2 <= membersExpected;
        if (isPartitionedNow != isPartitioned) {
            isPartitioned = isPartitionedNow;
            partitionTick = ticks;
            LOG.warn(
                    isPartitionedNow
                            ? "Only {} of {} name servers are reachable: serving the last known"
                                    + " routes"
                            : "{} of {} name servers are reachable again",
                    seen,
                    membersExpected);
        }
    }

    private void execute(Runnable task) {
        try {
            thread.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LOG.warn("Route update deferred: {}", e.toString());
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("Closed: {}", e.toString());
        }
    }

    private final class MembershipHandler extends MembershipAdapter {
        @Override
        public void memberAdded(MembershipEvent event) {
            execute(() -> {
                resendsLeft = RESEND_TICKS;
                resendAll();
            });
        }

        @Override
        public void memberRemoved(MembershipEvent event) {
            String name = event.getMember().getAttribute(HazelcastMember.NODE_ATTRIBUTE);
            if (name != null) {
                execute(() -> failureDetector.suspect(new NodeId(name)));
            }
        }
    }
}
