package io.waystation.broker.jms;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.group.jms.JmsPorts;
import io.waystation.broker.group.retention.TrimHold;
import io.waystation.broker.jms.queue.WorkBudget;
import io.waystation.broker.jms.request.JmsRequest;
import io.waystation.broker.jms.store.FeatureGate;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.status.Holding;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs JMS on one broker group. Requests that arrive together are executed as one batch, called a
 * <em>turn</em>, on the group's executor, and share a log entry. A group that receives no request
 * other than a preview stores nothing.
 *
 * <p>All write failures are handled in the same way: the in-memory state is dropped and reloaded,
 * and clients reconnect exactly as after a failover.
 */
public final class JmsService {
    private static final Logger LOG = LoggerFactory.getLogger(JmsService.class);
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RELOAD_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long a request that nobody awaits may wait for one whose commit it can share. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final JmsPorts ports;
    private final JmsLog log;
    private final NodeEnvironment environment;
    private final SerialExecutor executor;
    private final ClientAccess access;
    private final ScanThreads scanThreads;
    private final Predicate<String> isInOtherGroup;
    private final Queue<Call> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isTurnQueued = new AtomicBoolean();
    private final AtomicBoolean isLingering = new AtomicBoolean();
    private volatile boolean isTurnRequested;
    private volatile boolean hasState;
    private @Nullable JmsMaster master;
    private boolean isLoading;

    /**
     * True if all JMS log entries have been committed or discarded, so that the JMS state can be
     * loaded from the store.
     */
    private boolean isLogSettled;

    private boolean isTicking;
    private long reloadAtNs;

    /**
     * Creates the service. Must be called before the engine can become master.
     *
     * @param executor the engine's executor
     * @param isInOtherGroup tests whether a RocketMQ topic exists in another broker group
     */
    public JmsService(
            JmsPorts ports,
            NodeEnvironment environment,
            SerialExecutor executor,
            ClientAccess access,
            Predicate<String> isInOtherGroup) {
        this.isInOtherGroup = isInOtherGroup;
        this.ports = ports;
        this.log = ports.log();
        this.environment = environment;
        this.executor = executor;
        this.access = access;
        ports.storage().watchDestinations(this::holdings);
        scanThreads = new ScanThreads(environment, "group-" + ports.setup().group() + "-jms-scan-");
        ports.trimHolds()
                .put("unconsumed JMS messages", this::firstNeeded, EnumSet.of(TrimHold.Step.TRIM));
        ports.trimHolds().setTrackedOffsets(this::firstUnimported);
    }

    /**
     * Returns whether the group had JMS state when this replica was last its master. Thread-safe.
     */
    public boolean hasState() {
        return hasState;
    }

    /**
     * Queues a JMS request for execution. The caller must limit the number of in-flight requests.
     * Thread-safe.
     *
     * @param bytes the size of the encoded request
     * @param response receives the result or an error exactly once, in the order that the JMS wire
     *     protocol specifies; must not block
     */
    public void submit(JmsRequest request, int bytes, Response response) {
        // Once the request is in the inbox, its fields belong to the group's executor.
        boolean isAwaited = !request.fields().is(JmsField.UNAWAITED);
        inbox.add(new Call(request, bytes, response));
        if (isAwaited) {
            requestTurn();
        } else if (isLingering.compareAndSet(false, true)) {
            executor.schedule(LINGER_NS, this::endLinger);
        }
    }

    private void endLinger() {
        isLingering.set(false);
        if (!inbox.isEmpty()) {
            requestTurn();
        }
    }

    /** Receives the outcome of a request. */
    public interface Response {
        void succeeded(JmsFields result);

        void failed(WireException error);
    }

    /**
     * Starts serving JMS clients. Must be called on the group's executor when this replica becomes
     * master.
     */
    public void start() {
        hasState = log.state().get(Table.FORMAT.key()) != null;
        reloadAtNs = environment.clock().monotonicNs();
        if (hasState) {
            startTicking();
        }
    }

    /**
     * Disconnects all JMS clients. Must be called on the group's executor when this replica stops
     * being master.
     */
    public void stop() {
        unload("This broker is no longer the group's master");
    }

    /** Stops the threads that read from the store. Must be called before the store is closed. */
    public void close() {
        scanThreads.close();
    }

    private void requestTurn() {
        isTurnRequested = true;
        if (isTurnQueued.compareAndSet(false, true)) {
            log.post(this::turn, this::turnRefused);
        }
    }

    private void turn() {
        isTurnRequested = false;
        JmsMaster current = master;
        if (current != null) {
            guarded(() -> serve(current));
        } else if (isLogSettled) {
            guarded(this::load);
        } else {
            servePreviews();
            awaitLoad();
        }
        endTurn();
    }

    /**
     * Fails the queued requests when the engine refuses to run the next batch. May run on any
     * thread. No other batch can start during this call, so a client's later request cannot
     * overtake an earlier one that is being failed.
     */
    private void turnRefused(Refusal refusal) {
        isTurnRequested = false;
        interruptQueued(refusal.text());
        endTurn();
    }

    private void endTurn() {
        isTurnQueued.set(false);
        if (isTurnRequested) {
            requestTurn();
        }
    }

    private void serve(JmsMaster current) {
        if (current.isCongested()) {
            return;
        }
        WorkBudget budget = new WorkBudget();
        while (master == current
                && !current.isSaturated()
                && !inbox.isEmpty()
                && !budget.isSpent()) {
            Call call = inbox.remove();
            budget.spend(call.bytes);
            if (call.request.link().isOpen()) {
                current.execute(call);
            } else {
                call.interrupt("The socket is closed");
            }
        }
        if (master == current) {
            current.finishTurn(access.rules());
        }
        if (budget.isSpent()) {
            requestTurn();
        }
    }

    /** A preview must not create the state, which makes this group the JMS home for good. */
    private void servePreviews() {
        while (!hasState
                && !inbox.isEmpty()
                && RouteRequests.isOfPreview(inbox.element().request)) {
            Call call = inbox.remove();
            try {
                FeatureGate gate = new FeatureGate(environment.features(), log);
                call.succeed(RouteRequests.executeWithoutState(call.request, gate));
            } catch (WireException e) {
                call.fail(e);
            }
        }
    }

    /**
     * Requests loading of the JMS state if it is needed. Loading starts only after all earlier JMS
     * log entries have been committed or discarded.
     */
    private void awaitLoad() {
        boolean isNeeded =
                hasState
                        || inbox.stream()
                                .anyMatch(call -> !RouteRequests.isOfPreview(call.request));
        if (isLoading || !isNeeded || environment.clock().monotonicNs() - reloadAtNs < 0) {
            return;
        }
        isLoading = true;
        startTicking();
        log.awaitCommit(
                new Completion() {
                    @Override
                    public void committed() {
                        isLoading = false;
                        isLogSettled = true;
                        requestTurn();
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        isLoading = false;
                        interruptQueued(refusal.text());
                    }
                });
    }

    private void load() {
        isLogSettled = false;
        hasState = true;
        Rows rows = new Rows(log, environment.clock().wallMs(), refusal -> unload(refusal.text()));
        JmsMaster loaded =
                new JmsMaster(
                        ports, environment, rows, scanThreads, isInOtherGroup, this::requestTurn);
        if (rows.isOpen()) {
            master = loaded;
            loaded.finishTurn(access.rules());
            requestTurn();
        }
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            unload(e.toString());
            if (e instanceof WaystationException failure
                    && failure.category() == WaystationException.Category.RETRY) {
                return;
            }
            LOG.error("Group {}: JMS failed and will be reloaded", ports.setup().group(), e);
            throw e;
        }
    }

    private void unload(String reason) {
        JmsMaster closing = master;
        master = null;
        isLogSettled = false;
        reloadAtNs = environment.clock().monotonicNs() + RELOAD_DELAY_NS;
        if (closing != null) {
            closing.close(reason);
        }
        interruptQueued(reason);
    }

    private void interruptQueued(String reason) {
        for (Call call = inbox.poll(); call != null; call = inbox.poll()) {
            call.interrupt(reason);
        }
    }

    private long firstNeeded(long trimPosition, boolean isDiskPressure) {
        if (master != null) {
            return master.firstNeeded(trimPosition, isDiskPressure || log.isDiskFullFor(0));
        }
        return hasState ? 0 : trimPosition;
    }

    private Optional<Stream<Holding>> holdings() {
        if (master != null) {
            return Optional.of(master.holdings());
        }
        return log.state().get(Table.FORMAT.key()) == null
                ? Optional.of(Stream.empty())
                : Optional.empty();
    }

    /** Until the state is loaded, any topic may be linked to a destination. */
    private long firstUnimported(String topic, long queue) {
        if (master != null) {
            return master.firstUnimported(topic, queue);
        }
        return hasState ? 0 : Long.MAX_VALUE;
    }

    private void startTicking() {
        if (!isTicking) {
            isTicking = true;
            executor.execute(this::tick);
        }
    }

    private void tick() {
        isTicking = ports.replica().isMaster();
        if (isTicking) {
            if (master != null) {
                master.requestMaintenance();
            }
            requestTurn();
            executor.schedule(TICK_NS, this::tick);
        }
    }
}
