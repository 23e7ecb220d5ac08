package io.waystation.broker.replica.verify;

import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.replica.Rebuilds;
import io.waystation.broker.replica.scrub.ScrubTarget;
import io.waystation.broker.replica.verify.DigestMessage.Request;
import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.broker.replica.verify.DigestMessage.State;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreDamage;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.Quarantine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Continuously compares the positions and checksums of a replica's committed records with those of
 * its peers, and repairs the replica if it has diverged or is damaged. Works with every replication
 * strategy, and uses its own executor and transport channel. Peers that have not opened that
 * channel receive no messages. Thread-safe.
 */
public final class ReplicaVerifier implements AutoCloseable {
    /** The kind of the alarm for a diverged replica. Its subject is the replica's node. */
    public static final String ALARM = "REPLICA_DIVERGED";

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaVerifier.class);
    static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * How long the master keeps the alarm for a diverged replica raised. The alarm outlasts the
     * rebuild, which can finish before a console polls for alarms.
     */
    private static final long ALARM_MS = TimeUnit.HOURS.toMillis(1);

    /**
     * The log metadata key for the index (int64) of a diverged frame. A rebuild removes it together
     * with the store.
     */
    private static final String DIVERGED = "diverged";

    /** With nothing new to compare, a peer gets a request only once in this many rounds. */
    private static final int QUIET_ROUNDS = 10;

    private static final int TASKS_MAX = 256;

    private final VerifiedReplica local;
    private final GroupStore store;
    private final NodeTransport transport;
    private final Quarantine quarantine;
    private final Rebuilds rebuilds;
    private final DivergenceDetector detector;
    private final SerialExecutor executor;
    private final NodeChannel channel;
    private final List<CatchUp> catchUps = new ArrayList<>();
    private final PeerHealth health = new PeerHealth();
    private final DamagePolicy damage;
    private final GroupOptions defaults;
    private volatile @Nullable DivergenceRepair repair;

    /**
     * The id of the digest requests that are currently sent to the peers. It is incremented
     * whenever earlier responses must be ignored.
     */
    private long requestId;

    private long rounds;
    private String lastFailure = "";

    /** Guards against messages that arrive before the constructor has assigned the channel. */
    private volatile boolean isOpen;

    /**
     * The services needed to repair a diverged or damaged replica.
     *
     * @param defaults this node's options for the group
     */
    public record Repairs(Quarantine quarantine, Rebuilds rebuilds, GroupOptions defaults) {}

    /**
     * Starts comparing this replica's log with those of its peers. Must be called before a
     * replication strategy is attached. The store must stay open until the verifier is closed.
     */
    public ReplicaVerifier(
            VerifiedReplica local,
            GroupStore store,
            NodeTransport transport,
            NodeEnvironment environment,
            Repairs repairs) {
        this.local = local;
        this.store = store;
        this.transport = transport;
        quarantine = repairs.quarantine;
        rebuilds = repairs.rebuilds;
        defaults = repairs.defaults;
        damage = new DamagePolicy(transport.self(), health);
        detector = new DivergenceDetector(store);
        requestId = environment.random().nextLong();
        byte[] wrongIndex = store.log().meta().get(DIVERGED);
        if (wrongIndex != null) {
            beginRepair(ByteBuffer.wrap(wrongIndex).getLong());
        }
        GroupName group = local.setup().group();
        executor = environment.backgroundExecutor("group-" + group + "-verifier", TASKS_MAX);
        channel = transport.open(channelName(group), new Listener());
        isOpen = true;
        executor.schedule(ROUND_NS, this::tick);
    }

    static String channelName(GroupName group) {
        return "verify/" + group;
    }

    /**
     * Blocks until this replica has applied everything that is committed now.
     *
     * @param masterTimeoutMs how long to wait for a master's response
     * @param timeoutMs the total time to wait
     */
    public CatchUpResult awaitCaughtUp(long masterTimeoutMs, long timeoutMs) {
        CatchUp wait = new CatchUp();
        executor.execute(() -> {
            if (repair == null && !wait.poll(local.view().status())) {
                requestId++;
                catchUps.add(wait);
            }
        });
        wait.result()
                .copy()
                .completeOnTimeout(false, masterTimeoutMs, TimeUnit.MILLISECONDS)
                .join();
        long remainingMs = wait.hasMaster() ? timeoutMs - masterTimeoutMs : 0;
        if (wait.result().completeOnTimeout(false, remainingMs, TimeUnit.MILLISECONDS).join()) {
            return CatchUpResult.CAUGHT_UP;
        }
        if (repair != null) {
            return CatchUpResult.IN_REPAIR;
        }
        return wait.hasMaster() ? CatchUpResult.BEHIND : CatchUpResult.NO_MASTER;
    }

    @Override
    public void close() {
        channel.close();
        executor.close();
    }

    private void tick() {
        executor.schedule(ROUND_NS, this::tick);
        attempt(this::endRound);
        boolean asksAll =
                rounds++ % QUIET_ROUNDS == 0
                        || repair != null
                        || store.damage().isPresent()
                        || !catchUps.isEmpty();
        for (NodeId peer : transport.nodes()) {
            if (!peer.equals(transport.self())
                    && channel.isConnected(peer)
                    && (asksAll || needsRequest(peer))) {
                sendRequest(peer);
            }
        }
    }

    /** Requests also report this replica's health, which a peer needs for its own repair. */
    private boolean needsRequest(NodeId peer) {
        return !health.isHealthy(peer) || !detector.hasComparedAll(peer);
    }

    private void endRound() {
        if (repair != null) {
            repair.endRound();
            return;
        }
        catchUps.removeIf(wait -> wait.poll(local.view().status()));
        store.damage().ifPresent(this::actOnDamage);
        if (repair != null) {
            return;
        }
        detector.endRound()
                .ifPresent(index -> {
                    beginRepair(index);
                    store.log()
                            .meta()
                            .put(DIVERGED, ByteBuffer.allocate(Long.BYTES).putLong(index).array());
                });
    }

    private void actOnDamage(StoreDamage found) {
        GroupStatus own = local.view().status();
        int minInSync = defaults.with(local.view().options()).minInSync();
        Set<NodeId> inSync = own.role() == GroupStatus.Role.MASTER ? own.inSync() : Set.of();
        switch (damage.endRound(inSync, minInSync, found.failedReads())) {
            case DamagePolicy.HandOver step -> local.control().handOverTo(step.successor());
            case DamagePolicy.Leave step -> startRepair(DivergenceRepair.NO_WRONG_FRAME);
            case DamagePolicy.Stay step -> {}
        }
    }

    private DivergenceRepair startRepair(long wrongIndex) {
        requestId++;
        repair = new DivergenceRepair(local, store.log(), wrongIndex, quarantine, rebuilds, health);
        return repair;
    }

    private void beginRepair(long wrongIndex) {
        startRepair(wrongIndex).endRound();
        local.alarms().raise(alarm(transport.self()));
    }

    private static ReplicaAlarm alarm(NodeId diverged) {
        return new ReplicaAlarm(
                ALARM,
                diverged.value(),
                0,
                "The log on node "
                        + diverged
                        + " differed from the group's committed log. The replica cannot be master"
                        + " until it has been rebuilt. That is automatic, but under raft it needs a"
                        + " quorum of other replicas. Afterwards, check the quarantine on that"
                        + " node.");
    }

    private void sendRequest(NodeId peer) {
        Request request =
                repair == null ? detector.request(requestId, peer) : repair.request(requestId);
        if (repair == null && store.damage().isPresent()) {
            request = request.with(State.DAMAGED);
        }
        channel.send(peer, request.encode());
    }

    private void receive(NodeId peer, DigestMessage message) {
        switch (message) {
            case Request request -> respond(peer, request);
            case Response response when response.id() == requestId -> accept(peer, response);
            case Response stale -> {}
        }
    }

    private void accept(NodeId peer, Response response) {
        if (repair == null) {
            if (response.isFromMaster()) {
                catchUps.forEach(wait -> wait.recordMasterPosition(response.appliedPosition()));
            }
            if (store.damage().isPresent()) {
                damage.accept(peer, response);
            }
            detector.accept(peer, response);
        } else if (repair.accept(peer, response)) {
            sendRequest(peer);
        }
    }

    private void respond(NodeId peer, Request request) {
        health.reported(peer, request.state());
        local.runningPeers().accept(peer);
        GroupStatus status = local.view().status();
        boolean isMaster = repair == null && status.role() == GroupStatus.Role.MASTER;
        if (request.state() == State.DISPUTED) {
            detector.dispute(request.throughIndex());
        } else if (request.state() == State.DIVERGED && isMaster) {
            local.alarms().raise(alarm(peer), ALARM_MS);
        } else if (request.state() == State.DAMAGED && isMaster) {
            local.alarms()
                    .raise(
                            ScrubTarget.alarm(
                                    peer,
                                    "It is rebuilt when the group can spare it. Check that node's"
                                            + " log and disk."),
                            ALARM_MS);
        }
        long throughIndex = Math.min(request.throughIndex(), store.appliedIndex());

        Response response =
                new Response(
                        request.id(),
                        repair != null,
                        status.master() != null,
                        status.committedPosition(),
                        isMaster ? status.inSync() : Set.of(),
                        FrameDigest.window(store.log(), request.afterIndex(), throughIndex));
        channel.send(peer, response.encode());
    }

    /**
     * Runs a verification or repair step and logs its failure. A failure that repeats is logged
     * only once. The next verification round retries the step.
     */
    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (WaystationException e) {
            if (!lastFailure.equals(e.toString())) {
                lastFailure = e.toString();
                LOG.warn(
                        "Group {}: replica verification failed and will be retried: {}",
                        local.setup().group(),
                        e.getMessage());
            }
        }
    }

    private final class Listener implements ChannelListener {
        @Override
        public void received(NodeId from, ByteBuffer message) {
            if (isOpen) {
                byte[] bytes = new byte[message.remaining()];
                message.duplicate().get(bytes);
                executor.execute(() -> attempt(() -> receive(from, DigestMessage.decode(bytes))));
            }
        }

        @Override
        public void disconnected(NodeId peer) {
            health.forget(peer);
        }
    }
}
