package io.waystation.migration.move;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.core.feature.Duty;
import io.waystation.migration.remote.Findings;
import io.waystation.migration.remote.Links;
import io.waystation.migration.remote.Member;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.MigrationStore;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Takes moving topics through their stages, and raises the migration's alarms. It works on the node
 * that is on duty; a successor only starts the waiting times again. Thread-safe.
 */
public final class MoveDriver implements NodeAlarmSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MoveDriver.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration STALL = Duration.ofMinutes(5);
    private static final Duration OUTAGE = Duration.ofSeconds(10);

    /** After a failover, a client needs a route refresh and this long to register again. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(30);

    /** Checks take at most a fifth of the time, however many groups there are. */
    private static final int REST_FACTOR = 4;

    private static final long REST_NS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final int ALARMS_MAX = 20;

    private record Progress(Placement placement, long end) {}

    private final MigrationStore store;
    private final Links links;
    private final Duty duty;
    private final InstantSource clock;
    private final OldQueues oldQueues = new OldQueues();
    private final BackgroundExecutor executor =
            new BackgroundExecutor("migration-driver", 4, LOG::error);
    private final Stopwatches stages = new Stopwatches(System::nanoTime);
    private final Stopwatches conditions = new Stopwatches(System::nanoTime);

    /** The alarm conditions of the current check, each with how long it is tolerated. */
    private final Map<ReplicaAlarm, Duration> observed = new LinkedHashMap<>();

    private boolean hasRepairedOffsets;
    private long nextNs = System.nanoTime();
    private volatile List<ReplicaAlarm> alarms = List.of();

    public MoveDriver(MigrationStore store, Links links, Duty duty, InstantSource clock) {
        this.store = store;
        this.links = links;
        this.duty = duty;
        this.clock = clock;
    }

    public void start() {
        executor.repeat(PAUSE, PAUSE, this::poll);
    }

    private void poll() {
        long startNs = System.nanoTime();
        if (startNs - nextNs < 0) {
            return;
        }
        observed.clear();
        store.current().ifPresentOrElse(this::check, links::disconnect);
        conditions.retain(
                observed.keySet().stream().map(ReplicaAlarm::key).collect(Collectors.toSet()));
        alarms =
                observed.entrySet().stream()
                        .filter(each ->
                                conditions.hasLasted(
                                        each.getKey().key(), true, startNs, each.getValue()))
                        .map(Map.Entry::getKey)
                        .limit(ALARMS_MAX)
                        .toList();
        long endNs = System.nanoTime();
        nextNs = endNs + Math.min(REST_NS_MAX, REST_FACTOR * (endNs - startNs));
    }

    private void check(Migration migration) {
        try {
            if (!duty.isOnDuty()) {
                // Each node's name server needs its own connection to RocketMQ's.
                links.checkNameServers(migration.source());
                return;
            }
            Survey survey = links.survey(migration);
            ManagementException.requireNone(
                    survey.sharedNames().stream().map(Findings::sharedName).toList());
            rememberBrokers(migration, survey);
            checkConsumers(migration, survey);
            repairOffsets(migration, survey);
            advance(migration, survey);
            adjustOldQueues(migration, survey);
        } catch (ManagementException e) {
            // A new master may not know the consumers until they have refreshed their routes.
            stages.retain(Set.of());
            observed.put(new ReplicaAlarm("MIGRATION_BLOCKED", "", 0, e.getMessage()), OUTAGE);
        }
    }

    /** A broker that was added after the start must not count as drained when it stops, either. */
    private void rememberBrokers(Migration migration, Survey survey) {
        Set<String> names = survey.at(Side.ROCKETMQ).masters().keySet();
        if (!migration.brokers().containsAll(names)) {
            store.update(now -> now.withBrokers(names));
        }
    }

    private void repairOffsets(Migration migration, Survey survey) {
        if (!hasRepairedOffsets) {
            new StartOffsets(survey)
                    .repair(
                            migration.topics().keySet().stream()
                                    .filter(topic ->
                                            migration.placement(topic).writer() == Side.WAYSTATION)
                                    .toList());
            hasRepairedOffsets = true;
        }
    }

    private void adjustOldQueues(Migration migration, Survey survey) {
        Map<String, Placement> changes = oldQueues.check(migration, survey);
        if (!changes.isEmpty()) {
            store.place(migration, changes);
            changes.forEach((topic, next) ->
                    LOG.info(
                            "RocketMQ's queues of topic {} are now {}",
                            topic,
                            next.sourceQueues()));
        }
    }

    private void checkConsumers(Migration migration, Survey survey) {
        Set<String> split = new TreeSet<>();
        for (Member member : survey.sourceConsumers()) {
            if (survey.reaches(member, Side.WAYSTATION)) {
                continue;
            }
            split.add(member.group());
            List<String> missed =
                    survey.topicsOf(member).stream()
                            .filter(topic -> migration.placement(topic).writer() == Side.WAYSTATION)
                            .toList();
            if (!missed.isEmpty()) {
                observed.put(
                        new ReplicaAlarm(
                                "MIGRATION_CONSUMER_BEHIND",
                                member.group(),
                                0,
                                "A consumer of group "
                                        + member.group()
                                        + " is connected only to RocketMQ, and misses new messages"
                                        + " of "
                                        + Findings.brief(missed)),
                        migration.source().routeLifetime().plus(HEARTBEAT));
            }
        }
        if (!split.equals(migration.splitGroups())) {
            store.update(now -> now.withSplitGroups(split));
        }
    }

    private void advance(Migration migration, Survey survey) {
        List<String> moving =
                migration.topics().keySet().stream()
                        .filter(topic -> migration.placement(topic).stage() != Stage.SETTLED)
                        .toList();
        stages.retain(Set.copyOf(moving));
        long readNs = System.nanoTime();
        Map<String, Placement> changes = new TreeMap<>();
        for (Map.Entry<String, Gate> each :
                Requests.map(
                        moving, topic -> Map.entry(topic, Gate.of(survey, migration, topic)))) {
            String topic = each.getKey();
            Gate gate = each.getValue();
            Placement placement = migration.placement(topic);
            if (stages.hasLasted(topic, new Progress(placement, gate.end()), readNs, gate.delay())
                    && gate.blocker().isEmpty()) {
                changes.put(topic, placement.next(clock.millis()));
            } else if (placement.pending()) {
                observed.put(
                        new ReplicaAlarm(
                                "MIGRATION_STALLED",
                                topic,
                                0,
                                "The move of topic " + topic + " has stalled. " + gate.reason()),
                        STALL.plus(gate.delay()));
            }
        }
        if (!changes.isEmpty()) {
            // A group may have subscribed since the move began.
            new StartOffsets(survey)
                    .create(
                            changes.keySet().stream()
                                    .filter(topic ->
                                            migration.placement(topic).pending()
                                                    && migration.placement(topic).target()
                                                            == Side.WAYSTATION)
                                    .toList());
            store.place(migration, changes);
            changes.forEach((topic, next) ->
                    LOG.info(
                            "The move of topic {} to {} has reached stage {}",
                            topic,
                            next.target().product(),
                            next.stage()));
        }
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return alarms;
    }

    @Override
    public void close() {
        boolean _ = executor.abort(PAUSE);
    }
}
