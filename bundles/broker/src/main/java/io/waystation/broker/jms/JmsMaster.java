package io.waystation.broker.jms;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.jms.JmsPorts;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.jms.bridge.Bridges;
import io.waystation.broker.jms.queue.DeletedDestinations;
import io.waystation.broker.jms.queue.DestinationStorage;
import io.waystation.broker.jms.queue.DestinationSweeper;
import io.waystation.broker.jms.queue.IdleDestinations;
import io.waystation.broker.jms.queue.IndexBackfill;
import io.waystation.broker.jms.queue.Measurement;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.QueueSweeper;
import io.waystation.broker.jms.queue.Reply;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.request.JmsRequest;
import io.waystation.broker.jms.session.ClientRequests;
import io.waystation.broker.jms.store.BackgroundReads;
import io.waystation.broker.jms.store.FeatureGate;
import io.waystation.broker.jms.store.Packs;
import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.StateFormat;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.status.Holding;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The in-memory JMS state of a master. An instance is used from the time the state is loaded until
 * a write fails or mastership ends. Confined to the group's executor.
 */
final class JmsMaster {
    private static final long TIMEOUT_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * The maximum number of responses to read requests, such as {@code BROWSE}, that may wait for a
     * commit. Each response holds up to 3 MiB.
     */
    private static final int WAITING_READS_MAX = 16;

    private final Rows rows;

    private final QueueStore store;
    private final ReplicaAlarms alarms;
    private final LossAlarms losses;
    private final Payloads payloads;
    private final NodeClock clock;
    private final ClientRequests clients;
    private final QueueSweeper sweeper;
    private final StorageGuard storage;
    private final DeletedDestinations deleted;
    private final IdleDestinations idle;
    private final DestinationSweeper destinations;
    private final BackgroundReads reads;
    private final IndexBackfill backfill;
    private final Bridges bridges;
    private final AdminRequests admin;
    private final Runnable wakeUp;
    private final Set<Call> unanswered = new LinkedHashSet<>();
    private long lastTimeoutCheckNs;

    private int waitingReads;
    private boolean isMaintenanceDue = true;
    private boolean isMaintenanceUncommitted;

    JmsMaster(
            JmsPorts ports,
            NodeEnvironment environment,
            Rows rows,
            ScanThreads scanThreads,
            Predicate<String> isInOtherGroup,
            Runnable wakeUp) {
        this.rows = rows;
        this.clock = environment.clock();
        this.wakeUp = wakeUp;
        StateFormat.open(rows);
        Packs packs = new Packs(rows);
        alarms = ports.alarms().ofMaster();
        losses = new LossAlarms(ports.removals(), alarms, rows, clock);
        payloads =
                new Payloads(ports.log(), rows, packs, position -> alarms.raise(damaged(position)));
        GroupSetup setup = ports.setup();
        reads = new BackgroundReads(rows, scanThreads::execute, wakeUp);
        store =
                QueueStore.load(
                        rows,
                        packs,
                        payloads,
                        reads,
                        clock,
                        ports.isClockSuspect(),
                        new FeatureGate(environment.features(), ports.log()),
                        () -> ports.rules().get().topics().createsTopics());
        String cluster =
                environment.features().clusterId().map(Object::toString).orElse(setup.cluster());
        clients =
                new ClientRequests(
                        store,
                        new DestinationStorage(ports.storage(), ports.view()),
                        ports.alarms(),
                        cluster + "/" + setup.group(),
                        wakeUp);

        sweeper = new QueueSweeper(store, clients.router());
        storage = ports.storage();
        backfill = new IndexBackfill(store, reads, ports.log());
        bridges = new Bridges(store, ports, clients::publishImported, isInOtherGroup);
        deleted =
                new DeletedDestinations(store, ports.isClockSuspect(), ports.log()::isShortOfSpace);
        idle = new IdleDestinations(store);
        destinations =
                new DestinationSweeper(
                        store, idle, deleted, alarms, losses::add, ports.isClockSuspect());
        admin = new AdminRequests(store, clients, bridges, deleted, reads);
        checkTimeouts();
    }

    /**
     * Returns whether the number of uncommitted row changes has reached its limit, so that the next
     * batch of requests must wait. Once the changes commit, {@link #wakeUp} is called to resume
     * processing.
     */
    boolean isCongested() {
        return rows.isCongested();
    }

    /**
     * Returns whether further requests must wait, because too many row changes or responses with
     * message data are waiting for a commit. After the commit, {@link #wakeUp} is called to resume
     * processing.
     */
    boolean isSaturated() {
        return waitingReads >= WAITING_READS_MAX || rows.isCongested();
    }

    /**
     * Executes a request. The response, even an error, is sent only after all earlier changes have
     * committed.
     */
    void execute(Call call) {
        unanswered.add(call);
        idle.keepRoom();
        JmsRequest request = call.request;
        Reply reply = result -> attempt(call, () -> succeed(call, result.get()));
        attempt(
                call,
                () -> {
                    if (request.operation() == JmsOperation.MANAGE) {
                        admin.execute(request.caller(), request.fields(), reply);
                    } else if (request.operation() == JmsOperation.MEASURE) {
                        reply.with(() -> measure(request));
                    } else {
                        clients.execute(request, reply);
                    }
                });
        rows.checkpoint();
    }

    private JmsFields measure(JmsRequest request) {
        Caller caller = request.caller();
        return new Measurement(store)
                .pageForClient(
                        request.fields(),
                        each ->
                                each.address().isTemporary()
                                        ? caller.mayActFor(each.quota().user())
                                        : caller.mayUse(each.address()));
    }

    private void attempt(Call call, Runnable step) {
        try {
            step.run();
        } catch (WireException e) {
            respond(call, () -> call.fail(e));
        } catch (RuntimeException e) {
            if (rows.isOpen() && !(e instanceof WaystationException)) {
                // Fail the request with a non-retryable error. A retry would throw the same
                // exception again, and each exception disconnects all other clients.
                call.fail(
                        JmsError.INTERNAL.exception(
                                "The broker failed to execute the request: " + e));
            }
            throw e;
        }
    }

    private void succeed(Call call, JmsFields result) {
        respond(call, () -> call.succeed(result));
        JmsOperation operation = call.request.operation();
        if (operation == JmsOperation.BROWSE
                || operation == JmsOperation.READ_CHUNK
                || operation == JmsOperation.MANAGE
                || operation == JmsOperation.MEASURE
                || operation == JmsOperation.XA_RECOVER) {
            waitingReads++;
            rows.afterCommit(() -> {
                waitingReads--;
                wakeUp.run();
            });
        }
    }

    /**
     * Runs due maintenance, dispatches messages to consumers, and appends all changes to the log.
     */
    void finishTurn(AccessRules rules) {
        if (isMaintenanceDue && !isMaintenanceUncommitted) {
            maintain();
        }
        clients.slowSubscribers().enforce(losses::add);
        clients.refreshConsumers(rules);
        if (!isSaturated()) {
            reads.complete();
        }
        payloads.readingMany(clients.dispatcher()::dispatch);
        reads.start();
        store.queues().reportOverflows(queue -> losses.add(overflowed(queue)));
        losses.store();
        if (rows.isCongested()) {
            rows.afterCommit(wakeUp);
        }
        rows.flush();
    }

    Stream<Holding> holdings() {
        return DestinationStorage.holdings(store.catalog(), deleted);
    }

    void requestMaintenance() {
        isMaintenanceDue = true;
        wakeUp.run();
    }

    /** Returns the oldest log position that JMS still needs. */
    long firstNeeded(long trimPosition, boolean isDiskPressure) {
        long needed = payloads.firstNeeded();
        if (isDiskPressure && needed < trimPosition && payloads.isWorthReleasing()) {
            deleted.releaseSpace();
        }
        return Math.min(needed, bridges.firstNeeded());
    }

    long firstUnimported(String topic, long queue) {
        return bridges.firstUnimported(topic, queue);
    }

    void close(String reason) {
        rows.close();
        unanswered.forEach(call -> call.interrupt(reason));
        unanswered.clear();
        clients.closeLinks();
    }

    private void respond(Call call, Runnable completion) {
        rows.afterCommit(() -> {
            unanswered.remove(call);
            completion.run();
        });
    }

    /**
     * Runs one bounded step of maintenance. The next step waits until this one has committed, so
     * background work cannot flood the log.
     */
    private void maintain() {
        isMaintenanceDue = false;
        isMaintenanceUncommitted = true;
        clients.collectAcknowledged();
        if (clock.monotonicNs() - lastTimeoutCheckNs >= TIMEOUT_CHECK_NS) {
            checkTimeouts();
        }
        clients.dispatcher().resumeThrottled();
        backfill.resume();
        destinations.sweep();
        boolean hasMoreToDistribute = clients.resumeFanOut();
        boolean hasMoreToMerge = deleted.maintain();
        boolean hasMoreToSweep = sweeper.sweep(clock.wallMs(), storage.spareBytes());
        boolean hasMoreKeys = clients.keys().sweep();
        rows.checkpoint();
        boolean hasMore =
                bridges.pump()
                        || hasMoreToDistribute
                        || hasMoreToMerge
                        || hasMoreToSweep
                        || hasMoreKeys;
        rows.afterCommit(() -> {
            isMaintenanceUncommitted = false;
            if (hasMore) {
                requestMaintenance();
            }
        });
    }

    private void checkTimeouts() {
        lastTimeoutCheckNs = clock.monotonicNs();
        clients.expire();
        store.reportLimits(alarms);
        clients.reportLimits(alarms);
        bridges.reportLimits(alarms);
    }

    private static ReplicaAlarm overflowed(String queue) {
        return new ReplicaAlarm(
                "JMS_EXPIRY_QUEUE_FULL",
                queue,
                0,
                "Expired JMS messages were discarded because their expiry queue "
                        + queue
                        + " or the disk was full. Consume or purge that queue, raise its"
                        + " messagesMax or bytesMax, or add space.");
    }

    private static ReplicaAlarm damaged(long position) {
        return new ReplicaAlarm(
                "JMS_MESSAGE_DAMAGED",
                "",
                position,
                "The JMS message at log position "
                        + position
                        + " cannot be read and is skipped. Hand the group over to another replica,"
                        + " or restore a backup.");
    }
}
