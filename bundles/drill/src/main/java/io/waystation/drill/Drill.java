package io.waystation.drill;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.drill.cluster.Awaiter;
import io.waystation.drill.cluster.ClusterException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.ClusterStatus;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.ReplicaStatus;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a fault-injection test against a local cluster. The drill puts the cluster under load,
 * injects one fault per round, waits for recovery after each, and finally checks the history of all
 * sends and deliveries. Every wait has a timeout. Not thread-safe.
 */
public final class Drill {

    private static final String TOPIC = "drill";
    private static final int QUEUES = 4;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

    /**
     * How long all CPU cores are kept busy before and after a stall fault, which briefly pauses a
     * node.
     */
    private static final Duration CPU_LOAD_DURATION = Duration.ofSeconds(10);

    private static final Duration CONSUME_TIMEOUT = Duration.ofMinutes(2);

    private static final int ROUTE_REFRESH_MS = 1_000;

    /** The minimum time under load between a recovery and the next fault. */
    private static final int QUIET_MS_MIN = 500;

    private static final int QUIET_MS_MAX = 2_500;
    private static final int TARGET_ATTEMPTS_MAX = 20;

    /** The faults that do not require a failover. Sends may stop until such a fault is repaired. */
    private static final Set<Fault> FAULTS_WITHOUT_FAILOVER =
            EnumSet.of(Fault.RESTART_ALL, Fault.PAUSE, Fault.FLAP);

    private final DrillOptions options;
    private final LocalCluster cluster;
    private final Map<String, ExternalProducer> externalProducers;
    private final RandomGenerator random;
    private final TargetSelector targets;
    private final FaultInjector injector;
    private final @Nullable SiteFaults sites;
    private final Awaiter awaiter;
    private final History history = new History();
    private final List<Round> rounds = new ArrayList<>();
    private final List<String> unexpectedElections = new ArrayList<>();
    private final List<String> nameServersWithoutRoutes = new ArrayList<>();
    private final List<String> stateDifferences = new ArrayList<>();

    /** An injected fault, with the times at which its injection started and completed. */
    private record Round(
            Fault fault, String node, Set<String> groups, long startNs, long injectedNs) {}

    /**
     * Creates a drill.
     *
     * @param cluster a new cluster that has not been started; the drill leaves it running
     * @param externalProducers third-party producers to add to the load, by their client type in
     *     the report
     * @param progress receives progress messages for the user
     */
    public Drill(
            DrillOptions options,
            LocalCluster cluster,
            Map<String, ExternalProducer> externalProducers,
            Consumer<String> progress) {
        this.options = options;
        this.cluster = cluster;
        this.externalProducers = Map.copyOf(externalProducers);
        awaiter = new Awaiter(progress);
        random = RandomGeneratorFactory.of("L64X128MixRandom").create(options.seed());
        targets = new TargetSelector(cluster, random, RECOVERY_TIMEOUT);
        sites =
                options.faults().getFirst().isSiteFault()
                        ? new SiteFaults(cluster, awaiter, START_TIMEOUT)
                        : null;
        boolean hasNetworkFaults = options.faults().stream().anyMatch(Fault::isNetworkFault);
        injector =
                new FaultInjector(
                        cluster, awaiter, START_TIMEOUT, hasNetworkFaults ? cluster.links() : null);
    }

    /**
     * Starts the cluster, runs all rounds and returns the report.
     *
     * @throws ClusterException if the cluster does not start or does not recover in time
     */
    public DrillReport run() {
        cluster.start(START_TIMEOUT);
        cluster.awaitInSync(START_TIMEOUT);
        if (options.faults().contains(Fault.KILL_ZONE)) {
            cluster.prepareForZoneLoss(START_TIMEOUT);
        }
        try (Waystation client = connect();
                Workload load = startLoad(client.admin())) {
            long startNs = System.nanoTime();
            for (int i = 0; i < options.rounds(); i++) {
                if (System.nanoTime() - startNs > options.timeLimit().toNanos()) {
                    awaiter.report("time limit reached after " + i + " rounds");
                    break;
                }
                Fault fault = options.faults().get(i % options.faults().size());
                if (sites == null) {
                    // Rebalance the broker group masters across the nodes before each round. The
                    // cluster would do so automatically, but only after it has been stable for some
                    // minutes.
                    cluster.rebalanceMasters(RECOVERY_TIMEOUT);
                    round(i, fault);
                } else {
                    siteRound(sites, i, fault);
                }
                cluster.awaitInSync(RECOVERY_TIMEOUT);
            }
            awaitAcknowledged(QUIET_MS_MAX);
            load.stopSending();
            awaiter.report("the load has ended; reading everything back");
            if (sites != null) {
                Set<ObservedMessage> quarantined = sites.quarantined(TOPIC);
                awaiter.report(quarantined.size() + " messages of lost sites are in quarantine");
                history.quarantined(SiteFaults.permittedLosses(quarantined, options.plan()));
            }
            awaitReceived();
            compareStates();
            return report(new TopicReader(client.puller("drill-reader"), TOPIC));
        }
    }

    private Waystation connect() {
        // Refresh topic routes often, so that the client sends to a recovered broker group without
        // delay.
        return Waystation.connect(
                ClientOptions.of(cluster.nameServers())
                        .tls(cluster.clientTls())
                        .routeRefreshMs(ROUTE_REFRESH_MS));
    }

    private Workload startLoad(Admin admin) {
        awaiter.await(START_TIMEOUT, () -> tryCreateTopic(admin));
        return new Workload(connect(), TOPIC, history, options.ratePerSecond(), externalProducers);
    }

    /**
     * Tries to create the drill's topic. This can fail, because an overloaded machine causes
     * occasional elections.
     *
     * @return an empty string on success, otherwise the reason for the failure
     */
    private static String tryCreateTopic(Admin admin) {
        int perm = QueueData.PERM_READ | QueueData.PERM_WRITE;
        try {
            admin.putTopic(new TopicConfig(TOPIC, QUEUES, QUEUES, perm, false));
            return "";
        } catch (WaystationException e) {
            return "no topic yet: " + e.getMessage();
        }
    }

    /**
     * Returns the node into which to inject a fault. If no master is on a node that suits the
     * fault, moves a master first and selects again.
     */
    private String target(Fault fault) {
        for (int i = 0; i < TARGET_ATTEMPTS_MAX; i++) {
            awaitAcknowledged(random.nextInt(QUIET_MS_MIN, QUIET_MS_MAX));
            Optional<String> node = targets.select(fault);
            if (node.isPresent()) {
                return node.get();
            }
            cluster.awaitInSync(RECOVERY_TIMEOUT);
        }
        throw new ClusterException("Failed to place the masters for fault " + fault.cliName());
    }

    private void round(int index, Fault fault) {
        String node = target(fault);
        awaiter.report(
                "round %d of %d: %s %s"
                        .formatted(index + 1, options.rounds(), fault.cliName(), node));
        if (fault == Fault.STALL) {
            stall(node);
            return;
        }
        if (fault.isDiskFault()) {
            diskRound(fault, node);
            return;
        }
        Round round = inject(fault, node);
        if (!FAULTS_WITHOUT_FAILOVER.contains(fault)) {
            // Require sends to resume through a failover, before the fault is repaired.
            awaitSends(round);
        }
        if (fault.isNetworkFault() && !cluster.nameServerListsTopic(TOPIC, node)) {
            nameServersWithoutRoutes.add(node + " in round " + (index + 1));
        }
        injector.repair(fault, node);
        awaitSends(round);
        awaiter.report("sends resumed after " + outageMs(round) + " ms");
    }

    private void diskRound(Fault fault, String node) {
        DiskFaults disks = new DiskFaults(cluster, awaiter);
        if (disks.prepare(fault, node)) {
            // Let more messages be written and replicated, so that the disk snapshot becomes
            // outdated.
            awaitAcknowledged(QUIET_MS_MAX);
            cluster.awaitInSync(RECOVERY_TIMEOUT);
        }
        Set<String> groups = groupsOn(node, cluster.status());
        long startNs = System.nanoTime();
        disks.kill(fault, node);
        Round round = new Round(fault, node, groups, startNs, System.nanoTime());
        rounds.add(round);
        disks.change(fault, node);
        cluster.start(START_TIMEOUT);
        awaitSends(round);
        awaiter.report("sends resumed after " + outageMs(round) + " ms");
    }

    private void siteRound(SiteFaults faults, int index, Fault fault) {
        awaitAcknowledged(random.nextInt(QUIET_MS_MIN, QUIET_MS_MAX));
        String site = faults.primary();
        awaiter.report(
                "round %d of %d: %s at site %s"
                        .formatted(index + 1, options.rounds(), fault.cliName(), site));
        Set<String> groups = groupsOn("", cluster.status());
        long startNs = System.nanoTime();
        faults.inject(fault);
        Round round = new Round(fault, site, groups, startNs, System.nanoTime());
        rounds.add(round);
        if (!faults.stopsWrites(fault)) {
            awaitSends(round);
        }
        faults.repair(fault);
        awaitSends(round);
    }

    /** Returns the groups that have a replica on the node, or all groups if the name is empty. */
    private static Set<String> groupsOn(String node, ClusterStatus status) {
        return status.replicas()
                .filter(replica -> node.isEmpty() || replica.node().equals(node))
                .map(ReplicaStatus::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Round inject(Fault fault, String node) {
        Set<String> groups = groupsOn(node, cluster.status());
        long startNs = System.nanoTime();
        injector.inject(fault, node);
        Round round = new Round(fault, node, groups, startNs, System.nanoTime());
        rounds.add(round);
        return round;
    }

    /**
     * Stalls a node while all cores are busy, and records a violation if any master or the
     * controller leader changes.
     */
    private void stall(String node) {
        String before = leaders();
        try (CpuLoad busy = new CpuLoad()) {
            awaiter.sleep(CPU_LOAD_DURATION);
            Round round = inject(Fault.STALL, node);
            injector.repair(Fault.STALL, node);
            awaitSends(round);
            awaiter.sleep(CPU_LOAD_DURATION);
        }
        String after = leaders();
        if (!before.equals(after)) {
            unexpectedElections.add(before + ", after a stall of " + node + " " + after);
        }
    }

    /**
     * Describes the controller leader and each group's master and term. The text changes with every
     * election.
     */
    private String leaders() {
        return cluster.awaitMasters(RECOVERY_TIMEOUT)
                .replicas()
                .filter(ReplicaStatus::isMaster)
                .map(master -> master.group() + ": " + master.node() + " in term " + master.term())
                .collect(
                        Collectors.joining(
                                ", ", "controller: " + cluster.controllerLeader() + ", ", ""));
    }

    private long outageMs(Round round) {
        return Outage.msToNextAcknowledged(
                history.acknowledgedSends().toList(),
                round.groups(),
                round.startNs(),
                round.injectedNs());
    }

    private void awaitSends(Round round) {
        awaiter.await(
                RECOVERY_TIMEOUT,
                () -> outageMs(round) < 0 ? "no send is acknowledged in " + round.groups() : "");
    }

    /**
     * Waits for more sends to be acknowledged.
     *
     * @param ms determines the number of sends: the configured send rate multiplied by this
     *     duration
     */
    private void awaitAcknowledged(int ms) {
        long target = history.acknowledgedCount() + options.ratePerSecond() * (long) ms / 1_000;
        awaiter.await(
                RECOVERY_TIMEOUT,
                () -> history.acknowledgedCount() < target ? "the load has stalled" : "");
    }

    /**
     * Waits until all acknowledged messages are consumed or consumption stops making progress.
     * Missing messages are reported later, by the history check.
     */
    private void awaitReceived() {
        try {
            for (long left = history.unreceivedCount(); left > 0; ) {
                long before = left;
                awaiter.await(
                        CONSUME_TIMEOUT,
                        () ->
                                history.unreceivedCount() < before
                                        ? ""
                                        : before + " messages are not consumed");
                left = history.unreceivedCount();
            }
        } catch (ClusterException missing) {
            awaiter.report(String.valueOf(missing.getMessage()));
        }
    }

    private void compareStates() {
        for (ClusterPlan.Group group : options.plan().placement()) {
            try {
                cluster.awaitSameState(group.name(), RECOVERY_TIMEOUT);
            } catch (ClusterException different) {
                stateDifferences.add(String.valueOf(different.getMessage()));
            }
        }
    }

    private DrillReport report(TopicReader topic) {
        List<ObservedMessage> stored = topic.readAll();
        Map<String, List<Send>> byKind = new TreeMap<>();
        for (Send send : history.sends()) {
            byKind.computeIfAbsent(Workload.clientType(send.label()), kind -> new ArrayList<>())
                    .add(send);
        }
        List<Outage> outages = rounds.stream().map(round -> outage(round, byKind)).toList();
        Map<String, Long> longest = new LinkedHashMap<>();
        Map<String, Long> failed = new LinkedHashMap<>();
        byKind.forEach((kind, sends) -> {
            longest.put(kind, Outage.longestGapMs(acknowledged(sends).mapToLong(Send::endNs)));
            failed.put(kind, sends.size() - acknowledged(sends).count());
        });
        List<ObservedMessage> received = history.received();
        longest.put(
                "consuming",
                Outage.longestGapMs(received.stream().mapToLong(ObservedMessage::atNs)));
        Verdict verdict =
                HistoryChecker.check(
                                history.sends(),
                                received,
                                stored,
                                Workload.ordered(),
                                history.quarantined(),
                                topic::isDeleted)
                        .with(Violation.ELECTED, unexpectedElections)
                        .with(Violation.SILENT, nameServersWithoutRoutes)
                        .with(
                                Violation.LOSS_ABOVE_LIMIT,
                                sites == null
                                        ? List.of()
                                        : sites.lossesAbove(options.siteLossBytesMax(), stored))
                        .with(Violation.STATES_DIFFER, stateDifferences);
        return new DrillReport(options, verdict, outages, longest, failed);
    }

    private Outage outage(Round round, Map<String, List<Send>> byKind) {
        Map<String, Long> clientsMs = new TreeMap<>();
        byKind.forEach((kind, sends) ->
                clientsMs.put(
                        kind,
                        Outage.msToNextAcknowledged(
                                acknowledged(sends), round.startNs(), round.injectedNs())));
        return new Outage(round.fault(), round.node(), outageMs(round), clientsMs);
    }

    private static Stream<Send> acknowledged(List<Send> sends) {
        return sends.stream().filter(Send::isAcknowledged);
    }
}
