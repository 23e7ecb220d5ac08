package io.waystation.simulation.cluster;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.node.HostedGroup;
import io.waystation.broker.node.NodeServices;
import io.waystation.broker.node.NodeThreads;
import io.waystation.broker.node.ReaderExchange;
import io.waystation.broker.node.SiteUpdate;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.QuarantineDirectory;
import io.waystation.broker.replica.RetainedStore;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.broker.single.SingleReplicationStrategy;
import io.waystation.drlink.DrLink;
import io.waystation.drlink.LinkHost;
import io.waystation.drlink.LinkOptions;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.log.MessageLimits;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteStatus;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.RestorePoint;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.DiskImage;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.RelayKey;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One of the two disaster recovery sites of {@link TwoSites}. It runs real brokers, stores and
 * inter-site links in this JVM.
 */
final class LinkedSite implements AutoCloseable {
    static final GroupName GROUP = ThreeBrokers.GROUP;

    final String name;
    final List<NodeId> nodes;
    final LocalNameServer nameServer = new LocalNameServer();
    final SingleVoterController controller;
    volatile SiteConfiguration configuration = SiteConfiguration.NONE;
    GroupSetup.Retention retention = GroupSetup.Retention.FOREVER;
    ClusterFeatures features = ClusterFeatures.latest();
    long quarantineBytesMax = 64 << 20;

    /** The {@code store.*} settings that replace the defaults of this class on a node. */
    Function<NodeId, Map<String, Object>> storeSettings = _ -> Map.of();

    /**
     * If true, this site's disaster recovery links treat the disk as stalled. The stores keep
     * working.
     */
    volatile boolean isDiskStalled;

    volatile int failureDetectionMs = NodeTransport.DEFAULT_FAILURE_DETECTION_MS;

    private final TwoSites sites;
    private final String strategy;
    private final MemoryNetwork network;
    private final NodeThreads threads = new NodeThreads();
    private final Map<NodeId, HostedGroup> groups = new TreeMap<>();
    private final Map<NodeId, DrLink> links = new TreeMap<>();
    private final List<HostedGroup> addedGroups = new CopyOnWriteArrayList<>();

    LinkedSite(TwoSites sites, String name, String strategy) {
        this.sites = sites;
        this.name = name;
        this.strategy = strategy;
        nodes =
                IntStream.rangeClosed(1, strategy.equals("single") ? 1 : 3)
                        .mapToObj(i -> new NodeId(name + i))
                        .toList();
        network = new MemoryNetwork(Set.copyOf(nodes));
        controller = new SingleVoterController(GROUP, nodes);
    }

    /**
     * Changes a setting, before the start or at run time. A number is not checked, so that a test
     * can use a small limit.
     *
     * @param key as in {@code waystation dr set}, without {@code dr.}
     */
    void configure(String key, Object value) {
        configure(old -> {
            if (value instanceof String text) {
                return old.with(key, text);
            }
            Map<String, String> settings = new TreeMap<>(old.settings());
            settings.put("dr." + key, value.toString());
            return new SiteConfiguration(
                    old.revision(), settings, old.keys(), old.pairingId(), old.progress());
        });
    }

    /** Changes the configuration, and waits until the running links and brokers have applied it. */
    void configure(UnaryOperator<SiteConfiguration> change) {
        SiteConfiguration next = change.apply(configuration);
        links.forEach((node, link) -> link.reconfigure(linkOptions(node, next)));
        SiteUpdate.apply(
                next,
                () -> Stream.concat(groups.values().stream(), addedGroups.stream()).toList(),
                () -> configuration = next);
    }

    private LinkOptions linkOptions(NodeId node, SiteConfiguration of) {
        return new LinkOptions(
                node, sites.address(node), sites.directory.resolve(node + "-votes"), of, features);
    }

    void start() {
        startBrokers();
        startLinks();
    }

    void startBrokers() {
        nodes.forEach(this::startBroker);
    }

    void startLinks() {
        groups.keySet().forEach(this::startLink);
    }

    void startLink(NodeId node) {
        HostedGroup first = groups.get(node);
        SiteGroups replicas =
                () ->
                        Stream.concat(Stream.of(first), addedGroups.stream())
                                .map(HostedGroup::site)
                                .toList();
        links.put(
                node,
                new DrLink(
                        linkOptions(node, configuration),
                        new LinkHost(
                                "default",
                                replicas,
                                () -> Optional.of(nameServer.registry()),
                                Optional::empty,
                                () -> isDiskStalled,
                                Optional::empty,
                                () -> failureDetectionMs)));
    }

    void startBroker(NodeId node) {
        network.heal(node);
        controller.heal(node);
        groups.put(node, open(node, GROUP));
    }

    /**
     * Opens an additional broker group on a single-node site. The group stays open until the site
     * stops.
     */
    SiteGroup addGroup(GroupName name) {
        addedGroups.add(open(nodes.getFirst(), name));
        return addedGroups.getLast().site();
    }

    private HostedGroup open(NodeId node, GroupName name) {
        NodeTransport transport = network.transport(node);
        HostedGroup group =
                new HostedGroup(
                        options(node, name),
                        new NodeServices(
                                stores(node),
                                nameServer.registry(),
                                new ClientZones("", () -> ZoneNetworks.NONE),
                                new OpenAccess(),
                                transport,
                                controller.of(node),
                                new ThreadEnvironment(
                                        (task, failure) -> failure.printStackTrace(), features),
                                threads,
                                () -> configuration,
                                new RelayKey(""),
                                null,
                                new ReaderExchange(transport, transport.clock()),
                                _ -> () -> DiskUsage.UNLIMITED),
                        endpoint -> {});
        List.of(
                        new SingleReplicationStrategy(),
                        new SyncStrategy(),
                        new AsyncStrategy(),
                        ReplicatedBrokersTest.raft(transport))
                .forEach(group::attach);
        return group;
    }

    private LmdbGroupStoreProvider stores(NodeId node) {
        Map<String, Object> settings =
                new TreeMap<>(
                        Map.of(
                                "store.state.bytesMax",
                                64L << 20,
                                "store.segment.bytes",
                                1L << 20,
                                "store.journal.firstFileBytes",
                                1L << 20,
                                "store.journal.fileBytes",
                                2L << 20));
        settings.putAll(storeSettings.apply(node));
        return new LmdbGroupStoreProvider(settings);
    }

    private BrokerOptions options(NodeId node, GroupName group) {
        GroupOptions tolerant = new GroupOptions(2, GroupOptions.DEFAULT.belowMinimum(), 10_000);
        return new BrokerOptions(
                node,
                "default",
                "DefaultCluster",
                group,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                "127.0.0.1",
                directory(node).resolveSibling(group.value()),
                strategy,
                new BrokerOptions.Replicas(
                        nodes.size() == 1 ? List.of() : nodes,
                        nodes.indexOf(node) + 1,
                        tolerant,
                        false,
                        quarantineBytesMax,
                        true),
                new GroupSetup.Topics(true, 1, true, MessageLimits.BODY_BYTES_MAX),
                retention,
                new GroupSetup.Pending(
                        List.of(1_000L),
                        3_600_000,
                        new GroupSetup.Transactions(6_000, 30_000, 15, 3_600_000)));
    }

    Path directory(NodeId node) {
        return sites.directory.resolve(node.value()).resolve(GROUP.value());
    }

    void stopLinks() {
        // A parallel stream would use JUnit's pool, whose threads run other tests.
        links.values().stream()
                .map(link -> CompletableFuture.runAsync(link::close, Thread.ofPlatform()::start))
                .toList()
                .forEach(CompletableFuture::join);
        links.clear();
    }

    void stop() {
        stopLinks();
        addedGroups.forEach(HostedGroup::close);
        addedGroups.clear();
        nodes.forEach(controller::cut);
        List.copyOf(groups.keySet()).forEach(this::stop);
    }

    /** Stops the site, and leaves each node's files as {@code kill -9} would. */
    void kill() throws IOException {
        Map<Path, DiskImage> images = new TreeMap<>();
        for (NodeId node : groups.keySet()) {
            Path data = sites.directory.resolve(node.value());
            images.put(data, DiskImage.of(data));
        }
        stop();
        for (Map.Entry<Path, DiskImage> image : images.entrySet()) {
            image.getValue().writeTo(image.getKey());
        }
    }

    /** Stops a node without a hand-over. */
    void stop(NodeId node) {
        Optional.ofNullable(links.remove(node)).ifPresent(DrLink::close);
        controller.cut(node);
        network.cut(node);
        controller.expireLease(node, 0);
        groups.remove(node).close();
    }

    DisasterRecovery link() {
        return links.values().iterator().next();
    }

    DisasterRecovery.LinkState state() {
        return link().status().getFirst();
    }

    SiteGroup replica(NodeId node) {
        return groups.get(node).site();
    }

    Stream<SiteGroup> replicas() {
        return groups.values().stream().map(HostedGroup::site);
    }

    NodeId master() {
        return sites.awaitValue(
                "a master at " + name,
                () ->
                        groups.keySet().stream()
                                .filter(node ->
                                        replica(node)
                                                .status()
                                                .filter(SiteStatus::isMaster)
                                                .isPresent())
                                .findFirst());
    }

    /** Returns the master's role and progress within this site. */
    GroupStatus groupStatus() {
        return groups.get(master()).broker().status();
    }

    SiteStatus status() {
        return sites.awaitValue("an open master at " + name, () -> replica(master()).status());
    }

    /**
     * Sends a message to this site's master once, without retries or forwarding, and returns the
     * response.
     */
    RemotingCommand trySend(String body) throws Exception {
        try (RawClient client = new RawClient(status().address())) {
            return client.send(TwoSites.TOPIC, body);
        }
    }

    /**
     * Sends numbered messages, retrying each until it is acknowledged, and returns their bodies
     * keyed by offset.
     */
    Map<Long, String> send(String prefix, int count) {
        Map<Long, String> sent = new TreeMap<>();
        sites.await(
                count + " sends at " + name,
                () -> {
                    try (RawClient client = new RawClient(status().address())) {
                        while (sent.size() < count) {
                            String body = prefix + " " + sent.size();
                            RemotingCommand response = client.send(TwoSites.TOPIC, body);
                            if (response.code() != ResponseCode.SUCCESS) {
                                return false;
                            }
                            sent.put(RawClient.offset(response), body);
                        }
                        return true;
                    }
                });
        return sent;
    }

    Map<Long, String> read() throws Exception {
        try (RawClient client = new RawClient(status().address())) {
            return client.read(TwoSites.TOPIC, 0);
        }
    }

    /** Returns the types of the alarms that this site's master has raised. */
    Set<String> alarms() throws Exception {
        try (RawClient client = new RawClient(status().address())) {
            return client.alarms().stream().map(ReplicaAlarm::kind).collect(Collectors.toSet());
        }
    }

    long minOffset() throws Exception {
        try (RawClient client = new RawClient(status().address())) {
            return client.minOffset(TwoSites.TOPIC);
        }
    }

    long quarantined(NodeId node) {
        return new QuarantineDirectory(directory(node).resolve(QuarantineDirectory.NAME), 0)
                .list().stream().mapToLong(tail -> tail.messages()).sum();
    }

    /** Returns the stores that a node quarantined when they were replaced. */
    List<RetainedStore> retained(NodeId node) {
        return RetainedStores.beside(directory(node)).list();
    }

    Backup backUp(String backupName) {
        Path target = sites.directory.resolve(backupName);
        groups.get(master()).broker().maintenance().backup(target, null, (bytes, total) -> {});
        return Backup.in(target).getFirst();
    }

    /** Restores the store of a stopped single-node site from a backup. */
    void restore(Backup backup, long offsetGap) {
        Directories.delete(directory(nodes.getFirst()));
        RestorePoint.endOf(backup).restoreTo(directory(nodes.getFirst()), offsetGap);
    }

    @Override
    public String toString() {
        return replicas()
                        .map(replica -> replica.status() + " " + replica.seed().progress() + "\n")
                        .collect(Collectors.joining())
                + (links.isEmpty() ? "" : link().status() + "\n");
    }

    @Override
    public void close() {
        stop();
        threads.close();
        nameServer.close();
        controller.close();
        network.close();
    }
}
