package io.waystation.nameserver;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.topic.ITopic;

import io.waystation.nameserver.SharedEntry.Replica;
import io.waystation.nameserver.SharedEntry.Topics;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.route.BrokerRoute;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.route.TopicRoute;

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
 * Makes one of the name servers of a cluster: what this node's brokers publish goes into the own
 * {@link RouteTable} and to the other name servers, what those tell goes into the table too.
 * Hazelcast is only the way: answers come from the table, entries are merged by (term, sequence) in
 * whatever order they come, and each node repeats its own when another joins and now and then,
 * which repairs whatever a lost message or a partition has left out. {@link BrokerWatch} decides
 * when a broker is gone.
 *
 * <p>Thread-safe; publishing does not block: one thread of its own talks to the others.
 */
final class RouteExchange implements RouteRegistry, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RouteExchange.class);
    private static final long TICK_MS = 1_000;
    private static final int TICKS_PER_BEAT = 2;
    private static final int TICKS_PER_REPAIR = 30;
    private static final int TICKS_PER_SENDING_AWAY = 30;

    /** Who joins may not listen yet when it is told for the first time. */
    private static final int TICKS_OF_REPEATING = 5;

    private static final long STOP_MS_MAX = 5_000;
    private static final long OTHERS_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final RouteTable table;
    private final NodeId node;
    private final Supplier<List<String>> members;
    private final HazelcastInstance member;
    private final ITopic<byte[]> others;
    private final OwnRoutes own;
    private final BrokerWatch watch;
    private final ScheduledExecutorService thread;

    /** The nodes of which something was heard; its own monitor. */
    private final Set<NodeId> owners = new HashSet<>();

    /** On the thread alone. */
    private final Map<String, SharedEntry> heard = new HashMap<>();

    private long sentSequence;
    private int ticks;
    private int repeats;
    private int cutOffTick;
    private boolean isCutOff;

    private volatile Runnable sendAway = () -> {};

    /**
     * Joins the others; blocks until it has, or is the first.
     *
     * @param table from which this name server answers
     * @param watch is told what is heard
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the tick ends with the thread
    RouteExchange(RouteTable table, MemberOptions options, BrokerWatch watch) {
        this.table = table;
        this.node = options.node();
        this.members = options.members();
        this.watch = watch;
        own = new OwnRoutes(node, System.currentTimeMillis());
        sentSequence = own.sequence();
        member = HazelcastMember.start(options);
        others = member.getTopic(HazelcastMember.ROUTES);
        thread =
                Executors.newSingleThreadScheduledExecutor(
                        task -> Thread.ofPlatform().name("routes").daemon().unstarted(task));
        others.addMessageListener(message -> onThread(() -> hear(message.getMessageObject())));
        member.getCluster().addMembershipListener(new Neighbours());
        thread.scheduleWithFixedDelay(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Waits until every other member has told what it has, as each does when one joins, so that
     * this name server does not begin with half of the routes; a few seconds at the most, since a
     * member may have nothing to tell.
     */
    void awaitOthers() {
        Set<NodeId> others =
                member.getCluster().getMembers().stream()
                        .filter(other -> !other.localMember())
                        .map(other -> other.getAttribute(HazelcastMember.NODE_ATTRIBUTE))
                        .filter(Objects::nonNull)
                        .map(NodeId::new)
                        .collect(Collectors.toSet());
        long deadlineNs = System.nanoTime() + OTHERS_NS_MAX;
        synchronized (owners) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(OTHERS_NS_MAX);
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
    public void publish(BrokerRoute route) {
        table.publish(route);
        own.publish(route);
        onThread(this::send);
    }

    @Override
    public void publishTopics(GroupName group, Term term, Collection<TopicRoute> topics) {
        if (own.isNewTerm(group, term)) {
            table.replaceTopics(group, term, topics, topic -> true);
        } else {
            table.publishTopics(group, term, topics);
        }
        own.publishTopics(group, term, topics);
        onThread(this::send);
    }

    @Override
    public void withdrawTopics(GroupName group, Term term, Collection<String> topics) {
        table.withdrawTopics(group, term, topics);
        own.withdrawTopics(group, term, topics);
        onThread(this::send);
    }

    @Override
    public void withdraw(GroupName group, NodeId from, Term term) {
        table.withdraw(group, from, term);
        own.withdraw(group, from, term);
        onThread(this::send);
    }

    @Override
    public void setIsolated(boolean isIsolated) {
        table.setIsolated(isIsolated);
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
    public Set<String> localFirstTopics() {
        return table.localFirstTopics();
    }

    @Override
    public Map<String, TopicRoute> automaticTopics() {
        return table.automaticTopics();
    }

    /**
     * What to do when this name server may be cut off, and now and then while it is: its clients
     * should look for another, which may know more; who reaches no other comes back.
     */
    void whenCutOff(Runnable sendAway) {
        this.sendAway = sendAway;
    }

    /** The members that this one sees now, itself included. */
    int membersSeen() {
        return member.getCluster().getMembers().size();
    }

    /** Tells the others what is still to tell and leaves, in bounded time. */
    @Override
    public void close() {
        onThread(this::send);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        member.shutdown();
    }

    /** Ends as with its process: says nothing to anybody. For tests. */
    void terminate() {
        thread.shutdownNow();
        member.getLifecycleService().terminate();
    }

    // --- on the thread

    private void tick() {
        try {
            ticks++;
            if (ticks % TICKS_PER_BEAT == 0) {
                own.beat();
            }
            if (ticks % TICKS_PER_REPAIR == 0 || repeats > 0) {
                repeats = Math.max(0, repeats - 1);
                repeat();
            }
            send();
            lookAround();
            if (isCutOff && (ticks - cutOffTick) % TICKS_PER_SENDING_AWAY == 0) {
                sendAway.run();
            }
            watch.look(isCutOff);
        } catch (RuntimeException e) {
            LOG.warn("Failed to exchange routes: {}", e.toString());
        }
    }

    /** Tells the others what has changed since the last time. */
    private void send() {
        long sequence = own.sequence();
        if (sequence == sentSequence) {
            return;
        }
        own.changedSince(sentSequence).forEach(this::tell);
        sentSequence = sequence;
    }

    private void repeat() {
        own.changedSince(0).forEach(this::tell);
    }

    private void tell(SharedEntry entry) {
        others.publish(entry.encode());
    }

    private void hear(byte[] value) {
        SharedEntry entry = read(value);
        if (entry == null || entry.owner().equals(node)) {
            return;
        }
        String key = entry.content().key();
        if (!entry.isNewerThan(heard.get(key))) {
            return;
        }
        heard.put(key, entry);
        take(entry);
        if (!lacksTopics(entry)) {
            synchronized (owners) {
                owners.add(entry.owner());
                owners.notifyAll();
            }
        }
    }

    /**
     * Whether it is a sign of life of a master that has told its topics before this one listened.
     */
    private boolean lacksTopics(SharedEntry entry) {
        if (!(entry.content() instanceof Replica replica)
                || !replica.isPresent()
                || replica.route().brokerId() != GroupRoute.MASTER_ID) {
            return false;
        }
        SharedEntry topics = heard.get(new Topics(replica.route().group(), 0, List.of()).key());
        return topics == null || topics.term().compareTo(entry.term()) < 0;
    }

    private void take(SharedEntry entry) {
        switch (entry.content()) {
            case Replica replica -> hear(replica);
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

    private void hear(Replica replica) {
        BrokerRoute route = replica.route();
        if (replica.isPresent()) {
            warnOfTwins(route);
            table.publish(route);
            watch.heard(route);
        } else {
            table.withdraw(route.group(), route.node(), route.term());
            watch.gone(route);
        }
    }

    private void warnOfTwins(BrokerRoute route) {
        if (route.brokerId() == GroupRoute.MASTER_ID && own.isMasterOf(route.group())) {
            LOG.error(
                    "Node {} is master of group {} too, as this node is: give each its own"
                            + " broker.group",
                    route.node().value(),
                    route.group().value());
        }
    }

    /** With half of the members or fewer in sight it may be this one that is cut off. */
    private void lookAround() {
        int seen = membersSeen();
        int membersExpected = members.get().size();
        boolean isNow = seen * 2 <= membersExpected;
        if (isNow != isCutOff) {
            isCutOff = isNow;
            cutOffTick = ticks;
            LOG.warn(
                    isNow
                            ? "Only {} of {} name servers are reachable: serving the last known"
                                    + " routes"
                            : "{} of {} name servers are reachable again",
                    seen,
                    membersExpected);
        }
    }

    private void onThread(Runnable task) {
        try {
            thread.execute(
                    () -> {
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

    private final class Neighbours extends MembershipAdapter {
        @Override
        public void memberAdded(MembershipEvent event) {
            onThread(
                    () -> {
                        repeats = TICKS_OF_REPEATING;
                        repeat();
                    });
        }

        @Override
        public void memberRemoved(MembershipEvent event) {
            String name = event.getMember().getAttribute(HazelcastMember.NODE_ATTRIBUTE);
            if (name != null) {
                onThread(() -> watch.suspect(new NodeId(name)));
            }
        }
    }
}
