package io.waystation.nameserver;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleService;
import com.hazelcast.internal.util.AddressUtil;
import com.hazelcast.topic.ITopic;

import io.waystation.internal.env.BackgroundExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.BindException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Keeps a name server's Hazelcast member running (docs/design/cluster.md#name-servers). It repeats
 * a failed join, and replaces a member that would never find the others again. Thread-safe.
 */
final class MemberSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSupervisor.class);
    private static final long START_WAIT_S = 20;
    private static final long CHECK_INTERVAL_S = 1;
    private static final long RETRY_DELAY_S_MAX = 16;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** A merge freezes its cluster for fewer consecutive checks than this. */
    private static final int FROZEN_CHECKS_MAX = 15;

    private final MemberOptions options;
    private final @Nullable MemberConnections connections;
    private final BiConsumer<Cluster, ITopic<byte[]>> onJoined;
    private final BackgroundExecutor executor =
            new BackgroundExecutor(
                    "routes-member", 1, (name, e) -> LOG.error("{} failed", name, e));
    private final CompletableFuture<Optional<RuntimeException>> firstFailure =
            new CompletableFuture<>();
    private volatile @Nullable Joined joined;

    // The following fields are confined to the executor.
    private long delayS = CHECK_INTERVAL_S;
    private int frozenChecks;

    /** A member, and the addresses that its own name had while it started. */
    private record Joined(
            LifecycleService lifecycle,
            Cluster cluster,
            ITopic<byte[]> routes,
            Set<InetAddress> addresses) {}

    /** Creates a supervisor. {@code onJoined} adds the listeners to each new member. */
    MemberSupervisor(
            MemberOptions options,
            @Nullable MemberConnections connections,
            BiConsumer<Cluster, ITopic<byte[]>> onJoined) {
        this.options = options;
        this.connections = connections;
        this.onJoined = onJoined;
    }

    /**
     * Starts to join, and waits up to 20 s for the first attempt to end.
     *
     * @throws RuntimeException only if that attempt cannot open the port, which is a wrong setting
     */
    void start() {
        executor.schedule(0, this::check);
        Optional<RuntimeException> failure =
                firstFailure
                        .completeOnTimeout(Optional.empty(), START_WAIT_S, TimeUnit.SECONDS)
                        .join();
        if (failure.isPresent() && failure.get().getCause() instanceof BindException) {
            stop(LifecycleService::terminate);
            throw failure.get();
        }
    }

    /** Returns the reachable members including this one, or none while it has not joined. */
    Set<Member> members() {
        Joined current = running();
        return current == null ? Set.of() : current.cluster.getMembers();
    }

    /** Sends a message to all members, or drops it while this one has not joined. May block. */
    void publish(byte[] message) {
        Joined current = running();
        if (current != null) {
            current.routes.publish(message);
        }
    }

    /** Aborts a join, and ends the member in the given way. Takes a bounded time. */
    void stop(Consumer<LifecycleService> end) {
        boolean _ = executor.abort(STOP_TIMEOUT);
        Joined current = joined;
        if (current != null) {
            end.accept(current.lifecycle);
        }
    }

    private @Nullable Joined running() {
        Joined current = joined;
        return current != null && current.lifecycle.isRunning() ? current : null;
    }

    private void check() {
        try {
            Joined current = joined;
            if (current != null) {
                fault(current).ifPresent(fault -> discard(current, fault));
            }
            if (joined == null) {
                join();
            }
            delayS = CHECK_INTERVAL_S;
            firstFailure.complete(Optional.empty());
        } catch (RuntimeException e) {
            delayS = Math.min(2 * delayS, RETRY_DELAY_S_MAX);
            LOG.warn("The name server cannot join the others yet: {}", e.toString());
            firstFailure.complete(Optional.of(e));
        } finally {
            executor.schedule(TimeUnit.SECONDS.toNanos(delayS), this::check);
        }
    }

    private Optional<String> fault(Joined current) {
        if (!current.lifecycle.isRunning()) {
            return Optional.of("its member has stopped");
        }
        boolean isComplete = current.cluster.getMembers().size() >= options.members().get().size();
        boolean isFrozen = !isComplete && !current.cluster.getClusterState().isJoinAllowed();
        frozenChecks = isFrozen ? frozenChecks + 1 : 0;
        if (frozenChecks >= FROZEN_CHECKS_MAX) {
            return Optional.of("an unfinished merge has left its cluster frozen");
        }
        // Hazelcast keeps its first addresses, and takes their next owner for itself.
        List<InetAddress> addresses = isComplete ? List.of() : ownAddresses();
        return addresses.isEmpty() || addresses.containsAll(current.addresses)
                ? Optional.empty()
                : Optional.of("its DNS record has changed");
    }

    private void discard(Joined current, String fault) {
        LOG.warn("The name server joins the others again, because {}", fault);
        current.lifecycle.terminate();
        joined = null;
        frozenChecks = 0;
    }

    private void join() {
        Set<InetAddress> addresses = new HashSet<>(ownAddresses());
        HazelcastInstance member = HazelcastMember.start(options, connections);
        try {
            addresses.addAll(ownAddresses());
            ITopic<byte[]> routes = member.getTopic(HazelcastMember.ROUTES);
            onJoined.accept(member.getCluster(), routes);
            joined =
                    new Joined(
                            member.getLifecycleService(), member.getCluster(), routes, addresses);
        } finally {
            if (joined == null || executor.isClosed()) {
                member.getLifecycleService().terminate();
            }
        }
    }

    /** Returns the addresses of this member's name, or none if the lookup fails. */
    private List<InetAddress> ownAddresses() {
        String host = AddressUtil.getAddressHolder(options.publicAddress()).getAddress();
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
