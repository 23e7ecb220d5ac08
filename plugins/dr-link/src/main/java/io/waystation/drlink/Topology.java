package io.waystation.drlink;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.SiteQuorum;
import io.waystation.drlink.lease.Vote;
import io.waystation.drlink.lease.VoteStore;
import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.LinkKeys;
import io.waystation.drlink.protocol.NodeReport;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Polls the nodes of both sites and the witness, and caches their latest status reports.
 * Thread-safe.
 */
final class Topology implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Topology.class);
    private static final long POLL_INTERVAL_MS = 250;
    private static final long RECENT_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /**
     * Orders replicas by their commit position. A deposed master may still report itself as master,
     * but its successor has at least as much of the log.
     */
    private static final Comparator<ReplicaView> BY_PROGRESS =
            Comparator.comparingLong(replica -> replica.status().committed().position());

    private final LinkKeys keys;
    private volatile List<Peer> peers = List.of();

    Topology(LinkKeys keys) {
        this.keys = keys;
    }

    /**
     * Starts and stops polling nodes according to the options. A node that stays keeps its
     * connections and its last report. Calls must not overlap.
     */
    void configure(LinkOptions options) {
        List<Peer> next = new ArrayList<>();
        options.sites()
                .forEach((site, addresses) ->
                        addresses.forEach(address -> next.add(peer(site, address))));
        InetSocketAddress witness = options.witness();
        if (witness != null) {
            next.add(peer(LinkOptions.WITNESS, witness));
        }
        replace(next);
    }

    private Peer peer(String site, InetSocketAddress address) {
        return peersAt(site)
                .filter(known -> known.address.equals(address))
                .findFirst()
                .orElseGet(() -> new Peer(site, address, new LinkClient(address, keys)).start());
    }

    private void replace(List<Peer> next) {
        List<Peer> removed = peers.stream().filter(peer -> !next.contains(peer)).toList();
        peers = List.copyOf(next);
        removed.forEach(peer -> peer.poller.stop());
        removed.forEach(peer -> peer.remote.client().close());
        removed.forEach(peer -> peer.poller.close());
    }

    /**
     * Polls all nodes immediately and waits for their responses. It does not wait for nodes whose
     * last poll timed out.
     */
    void refresh() {
        peers.stream()
                .filter(peer -> !peer.hasTimedOut)
                .map(peer -> CompletableFuture.runAsync(peer::poll, Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
    }

    SortedSet<GroupName> groups() {
        return peers.stream()
                .flatMap(Peer::replicaViews)
                .map(replica -> replica.group().name())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Optional<GroupName> firstLinkedGroup() {
        return peers.stream()
                .flatMap(Peer::replicaViews)
                .filter(replica -> replica.isOpen() && replica.status().epoch().isLinked())
                .map(replica -> replica.group().name())
                .min(Comparator.naturalOrder());
    }

    List<DisasterRecovery.SiteNode> nodes() {
        return peers.stream().map(Peer::describe).toList();
    }

    /** Returns the time since any node of the site last responded. */
    long unreachableNs(String site) {
        return peersAt(site)
                .mapToLong(peer -> System.nanoTime() - peer.reportedNs)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the reachable replicas of a group at a site. */
    List<ReplicaView> replicas(String site, GroupName group) {
        return known(site, group).filter(ReplicaView::isReachable).toList();
    }

    /**
     * Returns the reachable master of a group at a site. A frozen master counts as reachable until
     * its poll times out, so a successor with the same log is recognized by its recent report.
     */
    Optional<ReplicaView> master(String site, GroupName group) {
        long recentNs = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(3 * POLL_INTERVAL_MS);
        return replicas(site, group).stream()
                .filter(replica -> replica.isOpen() && replica.status().isMaster())
                .max(
                        BY_PROGRESS
                                .thenComparing(replica -> replica.requestedNs() - recentNs > 0)
                                .thenComparing(ReplicaView::isWritable));
    }

    ReplicaView requireMaster(String site, GroupName group) {
        return master(site, group)
                .orElseThrow(() -> new WaystationException(Category.RETRY, noMaster(site, group)));
    }

    /**
     * Returns the reachable master of a group at a site. If there is none, returns the replica
     * whose last report had the highest commit position, even if it is now unreachable.
     */
    Optional<ReplicaView> lastKnown(String site, GroupName group) {
        return master(site, group)
                .or(() -> known(site, group).filter(ReplicaView::isOpen).max(BY_PROGRESS));
    }

    /** Returns the age of the {@link #lastKnown} report, or -1 if there is none. */
    long reportAgeMs(String site, GroupName group) {
        return lastKnown(site, group)
                .map(report ->
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - report.requestedNs()))
                .orElse(-1L);
    }

    Text noMaster(String site, GroupName group) {
        Text missing =
                Text.of(
                        "SITE_NO_MASTER",
                        "Site {0} has no reachable master of group {1}",
                        site,
                        group);
        return failure(site).map(cause -> Text.concat(missing, ". ", cause)).orElse(missing);
    }

    /** Returns the error of the first unreachable node of a site, or empty if all are reachable. */
    Optional<String> failure(String site) {
        return peersAt(site).map(Peer::failure).filter(text -> !text.isEmpty()).findFirst();
    }

    /**
     * Returns the voters that grant the primary's site lease: the witness and the nodes of the
     * given mirror site. Returns empty if there is no witness.
     */
    Optional<SiteQuorum> quorum(String mirrorSite) {
        return peersAt(LinkOptions.WITNESS)
                .findFirst()
                .map(witness ->
                        new SiteQuorum(
                                witness,
                                peersAt(mirrorSite).map(SiteQuorum.Member.class::cast).toList()));
    }

    /** Returns whether a report that was requested at the given time is recent enough to act on. */
    static boolean isRecent(long requestedNs) {
        return System.nanoTime() - requestedNs < RECENT_NS;
    }

    /** Returns the recent reports of a site's nodes, or of the witness. */
    List<NodeReport> recentReports(String site) {
        return peersAt(site).flatMap(Peer::recentReport).toList();
    }

    /** Returns what the voters of a site, or the witness, have recently reported about an epoch. */
    Stream<VoteStore.Promise> promises(String site, SiteEpoch epoch) {
        return recentReports(site).stream()
                .flatMap(report -> Stream.ofNullable(report.votes().get(epoch.logId())))
                .filter(promise -> promise.epoch() == epoch.number());
    }

    /** Returns the highest position up to which a voter has ended synchronous periods, or -1. */
    long waived(String mirrorSite, SiteEpoch epoch) {
        return Stream.concat(promises(LinkOptions.WITNESS, epoch), promises(mirrorSite, epoch))
                .mapToLong(VoteStore.Promise::waived)
                .max()
                .orElse(-1);
    }

    /** Returns the witness, if one is configured. */
    Optional<RemoteNode> witness() {
        return peersAt(LinkOptions.WITNESS).findFirst().map(peer -> peer.remote);
    }

    private Stream<Peer> peersAt(String site) {
        return peers.stream().filter(peer -> peer.site.equals(site));
    }

    /** Returns the last reports about a group's replicas at a site, including unreachable ones. */
    Stream<ReplicaView> known(String site, GroupName group) {
        return peersAt(site)
                .flatMap(Peer::replicaViews)
                .filter(replica -> replica.group().name().equals(group));
    }

    /** Forgets all nodes, and aborts the requests to them. */
    @Override
    public void close() {
        replace(List.of());
    }

    private static final class Peer implements SiteQuorum.Member {
        private final String site;
        private final InetSocketAddress address;
        private final RemoteNode remote;
        private final Workers poller = new Workers();
        private @Nullable NodeReport report;
        private String failure;
        private volatile boolean hasTimedOut;
        private long polledNs = System.nanoTime();
        private volatile long reportedNs = polledNs;

        Peer(String site, InetSocketAddress address, LinkClient client) {
            this.address = address;
            this.site = site;
            this.remote = new RemoteNode(client);
            this.failure = "No response from " + client + " yet";
        }

        Peer start() {
            poller.repeat("dr-poll-" + remote.client(), POLL_INTERVAL_MS, this::poll);
            return this;
        }

        void poll() {
            boolean wasReachable = failure().isEmpty();
            requestReport();
            // The node may have restarted since the last poll, which breaks the pooled connection.
            if (wasReachable && !hasTimedOut && !failure().isEmpty()) {
                requestReport();
            }
        }

        private void requestReport() {
            long startNs = System.nanoTime();
            try {
                NodeReport received = remote.report();
                Check.input(
                        received.site().equals(site),
                        "The node at %s belongs to site %s, not %s: check dr.nodes and dr.witness",
                        remote.client(),
                        received.site(),
                        site);
                update(startNs, received, "");
                hasTimedOut = false;
            } catch (WaystationException e) {
                update(startNs, null, String.valueOf(e.getMessage()));
                hasTimedOut = e.getCause() instanceof SocketTimeoutException;
            }
        }

        private synchronized void update(
                long startNs, @Nullable NodeReport received, String newFailure) {
            if (startNs - polledNs < 0) {
                return;
            }
            if (newFailure.isEmpty() != failure.isEmpty()) {
                LOG.info(
                        "Site {}: {}",
                        site,
                        newFailure.isEmpty() ? "connected to " + remote.client() : newFailure);
            }
            polledNs = startNs;
            failure = newFailure;
            if (received != null) {
                report = received;
                reportedNs = startNs;
            }
        }

        synchronized DisasterRecovery.SiteNode describe() {
            NodeReport latest = report;
            return new DisasterRecovery.SiteNode(
                    site,
                    remote.client().toString(),
                    latest == null ? "" : latest.node().value(),
                    latest == null ? "" : latest.zone(),
                    failure.isEmpty(),
                    replicaViews()
                            .filter(replica ->
                                    replica.isReachable()
                                            && replica.isOpen()
                                            && replica.status().isMaster())
                            .map(replica -> replica.group().name().value())
                            .sorted()
                            .toList());
        }

        synchronized Stream<NodeReport> recentReport() {
            return failure.isEmpty() && isRecent(reportedNs)
                    ? Stream.ofNullable(report)
                    : Stream.empty();
        }

        synchronized String failure() {
            return failure;
        }

        synchronized Stream<ReplicaView> replicaViews() {
            NodeReport latest = report;
            boolean isReachable = failure.isEmpty();
            long requestedNs = reportedNs;
            return latest == null
                    ? Stream.empty()
                    : latest.groups().stream()
                            .map(group ->
                                    new ReplicaView(
                                            remote, latest, group, isReachable, requestedNs));
        }

        @Override
        public CompletableFuture<Vote> requestVote(Ballot ballot) {
            if (!failure().isEmpty()) {
                return CompletableFuture.completedFuture(Vote.UNREACHABLE);
            }
            return CompletableFuture.supplyAsync(
                            () -> remote.vote(ballot), Thread::startVirtualThread)
                    .exceptionally(e -> Vote.UNREACHABLE);
        }
    }
}
