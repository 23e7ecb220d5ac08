package io.waystation.drill;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.drill.cluster.ClusterException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.ClusterStatus;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.Patience;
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
 * Loads a cluster on this machine, does harm to it round by round, waits each time until it has
 * recovered, and at last judges the whole history. One thread; every wait is bounded.
 */
public final class Drill {

    private static final String TOPIC = "drill";
    private static final int QUEUES = 4;
    private static final Duration START_LIMIT = Duration.ofMinutes(3);
    private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(2);

    /** Before a stall and after it, with all cores busy. */
    private static final Duration BUSY = Duration.ofSeconds(10);

    private static final Duration CONSUMED_LIMIT = Duration.ofMinutes(2);

    private static final int ROUTE_REFRESH_MS = 1_000;

    /** Between a recovery and the next fault, under load. */
    private static final int QUIET_MS_MIN = 500;

    private static final int QUIET_MS_MAX = 2_500;
    private static final int AIMS_MAX = 20;

    /** While they last nobody need take over. */
    private static final Set<Fault> TO_BE_WAITED_FOR =
            EnumSet.of(Fault.RESTART_ALL, Fault.PAUSE, Fault.FLAP);

    private final DrillOptions options;
    private final LocalCluster cluster;
    private final Map<String, OtherProducer> others;
    private final RandomGenerator random;
    private final Aim aim;
    private final Harm harm;
    private final @Nullable SiteFaults sites;
    private final Patience patience;
    private final History history = new History();
    private final List<Round> rounds = new ArrayList<>();
    private final List<String> elections = new ArrayList<>();
    private final List<String> silences = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();

    /** A fault that was done, when it began and when it was complete. */
    private record Round(Fault fault, String node, Set<String> groups, long beganNs, long doneNs) {}

    /**
     * @param cluster made for this, not started; it is left running
     * @param others in the load beside our clients, by what the report calls them
     * @param progress gets lines for the user
     */
    public Drill(
            DrillOptions options,
            LocalCluster cluster,
            Map<String, OtherProducer> others,
            Consumer<String> progress) {
        this.options = options;
        this.cluster = cluster;
        this.others = Map.copyOf(others);
        patience = new Patience(progress);
        random = RandomGeneratorFactory.of("L64X128MixRandom").create(options.seed());
        aim = new Aim(cluster, random, RECOVERY_LIMIT);
        sites =
                options.faults().getFirst().isOfSites()
                        ? new SiteFaults(cluster, patience, START_LIMIT)
                        : null;
        boolean isCut = options.faults().stream().anyMatch(Fault::isOfNetwork);
        harm = new Harm(cluster, patience, START_LIMIT, isCut ? cluster.cables() : null);
    }

    /**
     * Runs it.
     *
     * @throws ClusterException when the cluster does not start, or does not recover in time
     */
    public DrillReport run() {
        cluster.start(START_LIMIT);
        cluster.awaitInSync(START_LIMIT);
        if (options.faults().contains(Fault.KILL_ZONE)) {
            cluster.prepareForZoneLoss(START_LIMIT);
        }
        try (Waystation client = connect();
                Load load = load(client.admin())) {
            long startNs = System.nanoTime();
            for (int i = 0; i < options.rounds(); i++) {
                if (System.nanoTime() - startNs > options.limit().toNanos()) {
                    patience.say("time limit reached after " + i + " rounds");
                    break;
                }
                Fault fault = options.faults().get(i % options.faults().size());
                if (sites == null) {
                    // As a cluster does by itself when nothing has happened for some minutes.
                    cluster.spreadMasters(RECOVERY_LIMIT);
                    round(i, fault);
                } else {
                    siteRound(sites, i, fault);
                }
                cluster.awaitInSync(RECOVERY_LIMIT);
            }
            awaitAcknowledged(QUIET_MS_MAX);
            load.endSending();
            patience.say("the load has ended; reading everything back");
            if (sites != null) {
                history.quarantined(sites.quarantined(TOPIC));
                patience.say(
                        history.quarantined().size() + " messages of lost sites are in quarantine");
            }
            awaitReceived();
            compareStates();
            return report(new ReadBack(client.puller("drill-reader"), TOPIC).all());
        }
    }

    private Waystation connect() {
        // A group that is back is used at once, not only when its client looks again by itself.
        return Waystation.connect(
                ClientOptions.of(cluster.nameServers())
                        .tls(cluster.clientTls())
                        .routeRefreshMs(ROUTE_REFRESH_MS));
    }

    private Load load(Admin admin) {
        patience.await(START_LIMIT, () -> madeTopic(admin));
        return new Load(connect(), TOPIC, history, options.ratePerSecond(), others);
    }

    /** A busy machine elects now and then; the empty text when it is made. */
    private static String madeTopic(Admin admin) {
        int perm = QueueData.PERM_READ | QueueData.PERM_WRITE;
        try {
            admin.putTopic(new TopicConfig(TOPIC, QUEUES, QUEUES, perm, false));
            return "";
        } catch (WaystationException e) {
            return "no topic yet: " + e.getMessage();
        }
    }

    /** Goes on until masters are where the fault wants them. */
    private String target(Fault fault) {
        for (int i = 0; i < AIMS_MAX; i++) {
            awaitAcknowledged(random.nextInt(QUIET_MS_MIN, QUIET_MS_MAX));
            Optional<String> node = aim.at(fault);
            if (node.isPresent()) {
                return node.get();
            }
            cluster.awaitInSync(RECOVERY_LIMIT);
        }
        throw new ClusterException("Failed to place the masters for fault " + fault.word());
    }

    private void round(int index, Fault fault) {
        String node = target(fault);
        patience.say(
                "round %d of %d: %s %s".formatted(index + 1, options.rounds(), fault.word(), node));
        if (fault == Fault.STALL) {
            stall(node);
            return;
        }
        if (fault.isOfDisk()) {
            diskRound(fault, node);
            return;
        }
        Round round = harm(fault, node);
        if (!TO_BE_WAITED_FOR.contains(fault)) {
            // Without it, before it comes back.
            awaitSends(round);
        }
        if (fault.isOfNetwork() && !cluster.tellsOf(TOPIC, node)) {
            silences.add(node + " in round " + (index + 1));
        }
        harm.end(fault, node);
        awaitSends(round);
        patience.say("sends resumed after " + stopMs(round) + " ms");
    }

    private void diskRound(Fault fault, String node) {
        DiskFaults disks = new DiskFaults(cluster, patience);
        if (disks.prepare(fault, node)) {
            // Makes the snapshot stale.
            awaitAcknowledged(QUIET_MS_MAX);
            cluster.awaitInSync(RECOVERY_LIMIT);
        }
        Set<String> groups = groupsOn(node, cluster.status());
        long beganNs = System.nanoTime();
        disks.kill(fault, node);
        Round round = new Round(fault, node, groups, beganNs, System.nanoTime());
        rounds.add(round);
        disks.change(fault, node);
        cluster.start(START_LIMIT);
        awaitSends(round);
        patience.say("sends resumed after " + stopMs(round) + " ms");
    }

    private void siteRound(SiteFaults faults, int index, Fault fault) {
        awaitAcknowledged(random.nextInt(QUIET_MS_MIN, QUIET_MS_MAX));
        String site = faults.primary();
        patience.say(
                "round %d of %d: %s at site %s"
                        .formatted(index + 1, options.rounds(), fault.word(), site));
        Set<String> groups = groupsOn("", cluster.status());
        long beganNs = System.nanoTime();
        faults.begin(fault);
        Round round = new Round(fault, site, groups, beganNs, System.nanoTime());
        rounds.add(round);
        awaitSends(round);
        faults.end(fault);
    }

    /** Groups with a replica there. */
    private static Set<String> groupsOn(String node, ClusterStatus status) {
        return status.replicas()
                .filter(replica -> node.isEmpty() || replica.node().equals(node))
                .map(ReplicaStatus::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Round harm(Fault fault, String node) {
        Set<String> groups = groupsOn(node, cluster.status());
        long beganNs = System.nanoTime();
        harm.begin(fault, node);
        Round round = new Round(fault, node, groups, beganNs, System.nanoTime());
        rounds.add(round);
        return round;
    }

    /** Masters and the controller's leader have to stay, however busy the machine is. */
    private void stall(String node) {
        String before = leaders();
        try (BusyCores busy = new BusyCores()) {
            patience.let(BUSY);
            Round round = harm(Fault.STALL, node);
            harm.end(Fault.STALL, node);
            awaitSends(round);
            patience.let(BUSY);
        }
        String after = leaders();
        if (!before.equals(after)) {
            elections.add(before + ", after a stall of " + node + " " + after);
        }
    }

    /**
     * Who leads the controller, and each group's master with its term: another text after each
     * election.
     */
    private String leaders() {
        return cluster.awaitMasters(RECOVERY_LIMIT)
                .replicas()
                .filter(ReplicaStatus::isMaster)
                .map(master -> master.group() + ": " + master.node() + " in term " + master.term())
                .collect(
                        Collectors.joining(
                                ", ", "controller: " + cluster.controllerLeader() + ", ", ""));
    }

    private long stopMs(Round round) {
        return Stop.msToNextAcknowledged(
                history.acknowledgedSends().toList(),
                round.groups(),
                round.beganNs(),
                round.doneNs());
    }

    private void awaitSends(Round round) {
        patience.await(
                RECOVERY_LIMIT,
                () -> stopMs(round) < 0 ? "no send is acknowledged in " + round.groups() : "");
    }

    /** Waits until as much more is acknowledged as is sent in a time. */
    private void awaitAcknowledged(int ms) {
        long target = history.acknowledgedCount() + options.ratePerSecond() * (long) ms / 1_000;
        patience.await(
                RECOVERY_LIMIT,
                () -> history.acknowledgedCount() < target ? "the load has stalled" : "");
    }

    /** Until the consumers have everything, or no more comes: then the verdict says it. */
    private void awaitReceived() {
        try {
            for (long left = history.waitingToBeReceived(); left > 0; ) {
                long before = left;
                patience.await(
                        CONSUMED_LIMIT,
                        () ->
                                history.waitingToBeReceived() < before
                                        ? ""
                                        : before + " messages are not consumed");
                left = history.waitingToBeReceived();
            }
        } catch (ClusterException missing) {
            patience.say(String.valueOf(missing.getMessage()));
        }
    }

    private void compareStates() {
        for (ClusterPlan.Group group : options.plan().placement()) {
            try {
                cluster.awaitSameState(group.name(), RECOVERY_LIMIT);
            } catch (ClusterException different) {
                differences.add(String.valueOf(different.getMessage()));
            }
        }
    }

    private DrillReport report(List<Seen> stored) {
        Map<String, List<Send>> byKind = new TreeMap<>();
        for (Send send : history.sends()) {
            byKind.computeIfAbsent(Load.kind(send.label()), kind -> new ArrayList<>()).add(send);
        }
        List<Stop> stops = rounds.stream().map(round -> stop(round, byKind)).toList();
        Map<String, Long> longest = new LinkedHashMap<>();
        Map<String, Long> failed = new LinkedHashMap<>();
        byKind.forEach(
                (kind, sends) -> {
                    longest.put(
                            kind, Stop.longestGapMs(acknowledged(sends).mapToLong(Send::endNs)));
                    failed.put(kind, sends.size() - acknowledged(sends).count());
                });
        List<Seen> received = history.received();
        longest.put("consuming", Stop.longestGapMs(received.stream().mapToLong(Seen::atNs)));
        Verdict verdict =
                HistoryChecker.check(
                                history.sends(),
                                received,
                                stored,
                                Load.ordered(),
                                history.quarantined())
                        .with(Violation.ELECTED, elections)
                        .with(Violation.SILENT, silences)
                        .with(
                                Violation.LOSS_ABOVE_LIMIT,
                                sites == null
                                        ? List.of()
                                        : sites.lossesAbove(options.siteLossBytesMax(), stored))
                        .with(Violation.STATES_DIFFER, differences);
        return new DrillReport(options, verdict, stops, longest, failed);
    }

    private Stop stop(Round round, Map<String, List<Send>> byKind) {
        Map<String, Long> clientsMs = new TreeMap<>();
        byKind.forEach(
                (kind, sends) ->
                        clientsMs.put(
                                kind,
                                Stop.msToNextAcknowledged(
                                        acknowledged(sends), round.beganNs(), round.doneNs())));
        return new Stop(round.fault(), round.node(), stopMs(round), clientsMs);
    }

    private static Stream<Send> acknowledged(List<Send> sends) {
        return sends.stream().filter(Send::isAcknowledged);
    }
}
