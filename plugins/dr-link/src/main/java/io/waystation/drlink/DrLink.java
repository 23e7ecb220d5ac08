package io.waystation.drlink;

import io.waystation.drlink.lease.GroupLogIds;
import io.waystation.drlink.lease.SiteVoter;
import io.waystation.drlink.lease.VoteFiles;
import io.waystation.drlink.net.LinkKeys;
import io.waystation.drlink.net.LinkServer;
import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.stream.MirrorProgress;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteGroup;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The disaster-recovery link of one node, which runs from construction until it is closed.
 * Thread-safe.
 */
public final class DrLink implements DisasterRecovery, AutoCloseable {
    private static final long SCAN_INTERVAL_MS = 200;
    private static final long FOLLOWED_INTERVAL_MS = 1_000;
    private static final long SETTINGS_INTERVAL_MS = 2_000;
    private static final long WRITABLE_TIMEOUT_MS = 15_000;

    private final LinkHost host;
    private final LinkKeys keys;
    private final Topology topology;
    private final Bandwidth bandwidth;
    private final LinkServer server;
    private final IsolationMonitor isolation;
    private final Map<GroupName, GroupLink> links = new ConcurrentHashMap<>();
    private final Object scanLock = new Object();
    private volatile LinkOptions options;

    // These threads run while the same two sites are paired.
    private volatile Workers scanner = new Workers();
    private Workers settingsFollower = new Workers();

    /**
     * Opens the disaster-recovery link's port, and starts the link if the site is paired.
     *
     * @throws WaystationException ({@code ERROR}) if the port cannot be opened or there is no key
     */
    public DrLink(LinkOptions options, LinkHost host) {
        this.options = options;
        this.host = host;
        keys = LinkKeys.of(options.configuration().keys());
        topology = new Topology(keys);
        isolation = new IsolationMonitor(this::options, topology, host);
        bandwidth = new Bandwidth(options.limits().bytesPerSecond());
        SiteVoter voter = new SiteVoter(new VoteFiles(options.votes()), System::nanoTime);
        server =
                new LinkServer(
                        options.bind(),
                        keys,
                        new LinkRequests(
                                        this::options,
                                        host,
                                        voter,
                                        new GroupLogIds(options.votes()),
                                        links)
                                ::handle);
        topology.configure(options);
        startPair();
    }

    private LinkOptions options() {
        return options;
    }

    /**
     * Applies a changed site configuration. The port stays open. Leases and transfers continue
     * unless the change ends the pair, or removes their group or node.
     */
    public synchronized void reconfigure(LinkOptions next) {
        keys.replace(next.configuration().keys());
        bandwidth.limit(next.limits().bytesPerSecond());
        boolean isSamePair = options.isSamePair(next);
        if (!isSamePair) {
            stopPair();
        }
        topology.configure(next);
        options = next;
        if (isSamePair) {
            scan();
        } else {
            startPair();
        }
    }

    private synchronized void startPair() {
        if (!options.configuration().isPaired()) {
            return;
        }
        scan();
        scanner = new Workers();
        scanner.repeat("dr-groups", SCAN_INTERVAL_MS, this::scan);
        scanner.repeat("dr-isolation", SCAN_INTERVAL_MS, isolation::step);
        scanner.repeat("dr-followed", FOLLOWED_INTERVAL_MS, this::recordFollowedEpochs);
        settingsFollower = new Workers();
        settingsFollower.repeat(
                "dr-settings",
                SETTINGS_INTERVAL_MS,
                new SettingsFollower(host, topology, links)::step);
    }

    private synchronized void stopPair() {
        scanner.close();
        isolation.set(false);
        settingsFollower.stop();
        links.values().forEach(link -> link.context().workers().stop());
        topology.close();
        settingsFollower.close();
        links.values().forEach(GroupLink::close);
        links.clear();
    }

    private void recordFollowedEpochs() {
        if (options.witness() == null) {
            new FollowedEpochs(options, topology).record();
        }
    }

    /**
     * Starts a {@link GroupLink} for each replica of a mirrored group on this node, and stops the
     * others.
     */
    private void scan() {
        synchronized (scanLock) {
            SiteConfiguration configuration = options.configuration();
            follow(
                    host.groups().list().stream()
                            .filter(group -> configuration.links(group.name()))
                            .toList());
        }
    }

    private void follow(List<SiteGroup> current) {
        for (GroupLink link : List.copyOf(links.values())) {
            if (!current.contains(link.context().group())) {
                links.remove(link.context().name());
                link.close();
            }
        }
        for (SiteGroup group : current) {
            links.computeIfAbsent(
                    group.name(),
                    name ->
                            new GroupLink(
                                    new LinkContext(
                                            group,
                                            this::options,
                                            topology,
                                            bandwidth,
                                            new MirrorProgress(),
                                            new Workers(),
                                            host.isDiskStalled())));
        }
    }

    @Override
    public List<LinkState> status() {
        Check.input(
                !options.configuration().isWitness(),
                "This node is the witness; ask a node of either site");
        topology.refresh();
        return lastStatus();
    }

    @Override
    public List<DisasterRecovery.SiteNode> nodes() {
        return topology.nodes();
    }

    @Override
    public SiteEpoch epoch(GroupName group) {
        return new LinkStates(options, topology).epoch(group);
    }

    @Override
    public List<String> clientAddresses(GroupName group, String site) {
        return topology.known(site, group)
                .filter(ReplicaView::isOpen)
                .map(replica -> replica.status().address())
                .toList();
    }

    @Override
    public long reportAgeMs(GroupName group, String site) {
        return topology.reportAgeMs(site, group);
    }

    @Override
    public List<LinkState> lastStatus() {
        return topology.groups().stream().map(new LinkStates(options, topology)::of).toList();
    }

    @Override
    public DisasterRecovery.Transition switchover(GroupName group, String site) {
        return master(group, site).isPrimary()
                ? scanner.retry(WRITABLE_TIMEOUT_MS, () -> unchanged(master(group, site)))
                : switchoverSource(group, site).remote().switchover(group);
    }

    private ReplicaView switchoverSource(GroupName group, String toSite) {
        String from = options.otherThan(toSite);
        return topology.master(from, group)
                .orElseThrow(() ->
                        new WaystationException(
                                WaystationException.Category.RETRY,
                                Text.of(
                                        "SWITCHOVER_NEEDS_BOTH_SITES",
                                        "{0}. A switchover needs both sites; if {1} is"
                                                + " lost, use 'waystation dr failover --to"
                                                + " {2}'",
                                        topology.noMaster(from, group),
                                        from,
                                        toSite)));
    }

    @Override
    public DisasterRecovery.FailoverPreview previewFailover(GroupName group, String site) {
        options.requireSite(site);
        return new FailoverPreviews(options, topology).of(group, site);
    }

    @Override
    public DisasterRecovery.Transition failover(GroupName group, String site) {
        ReplicaView target = master(group, site);
        return target.isPrimary() && target.isWritable()
                ? unchanged(target)
                : target.remote().failover(group);
    }

    @Override
    public void reseed(GroupName group, String site) {
        ReplicaView target = master(group, site);
        ReplicaView source = topology.requireMaster(options.otherThan(site), group);
        if (!target.isPrimary() && !source.isWritable()) {
            boolean isPromoted = source.remote().failover(group).changed();
            if (isPromoted
                    && target.status().epoch().isLinked()
                    && master(group, source.node().site()).status().epoch().logId()
                            == target.status().epoch().logId()) {
                // The source site has just been promoted to a later site epoch of the same log. The
                // target site follows it automatically, so no reseed request is needed.
                return;
            }
        }
        target.remote().reseed(group);
    }

    private ReplicaView master(GroupName group, String site) {
        options.requireSite(site);
        topology.refresh();
        return topology.requireMaster(site, group);
    }

    /**
     * Builds the result of a switchover or failover whose target site is already the primary. Fails
     * with {@code RETRY} if that site does not accept writes.
     */
    private static DisasterRecovery.Transition unchanged(ReplicaView target) {
        if (!target.isWritable()) {
            throw new WaystationException(
                    WaystationException.Category.RETRY,
                    "Group %s does not accept writes at site %s: %s. See 'waystation dr status'"
                            .formatted(
                                    target.group().name(),
                                    target.node().site(),
                                    target.status().obstacle()));
        }
        SiteEpoch epoch = target.status().epoch();
        return new DisasterRecovery.Transition(
                target.group().name(),
                epoch.primary(),
                epoch.number(),
                false,
                epoch.forkPosition(),
                Map.of());
    }

    @Override
    public void close() {
        server.close();
        stopPair();
    }
}
