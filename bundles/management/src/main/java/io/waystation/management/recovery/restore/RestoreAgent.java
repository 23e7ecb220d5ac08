package io.waystation.management.recovery.restore;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.client.WaystationException;
import io.waystation.controller.KeyValues;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.internal.store.BackupSettings;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.TokenCipher;
import io.waystation.management.recovery.restore.RestoreStatus.NodeProgress;
import io.waystation.management.recovery.restore.RestoreStatus.Phase;
import io.waystation.management.recovery.restore.RestoreStatus.Stage;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Takes a restore through its phases on this node. Once the orders are sent, every node drives it,
 * so it does not depend on the node that received the request. Thread-safe.
 */
public final class RestoreAgent implements AutoCloseable {
    static final Text IN_PROGRESS =
            Text.of(
                    "RESTORE_CONCURRENT",
                    "Another restore is in progress; wait for it, or cancel it");
    static final Text PAIRED =
            Text.of(
                    "RESTORE_PAIRED",
                    "This site is paired with another one, which would replace or fence the"
                        + " restored data. Unpair the sites on the Sites page, restore, then pair"
                        + " them again");

    static final NodeCall<Subject, NodeCondition> EXAMINE =
            new NodeCall<>("restore.examine", Subject.class, NodeCondition.class);
    private static final NodeCall<TokenCipher.Sealed, Subject> STAGE =
            new NodeCall<>("restore.stage", TokenCipher.Sealed.class, Subject.class);
    private static final NodeCall<Subject, NodeProgress> PROGRESS =
            new NodeCall<>(
                    "restore.progress", Subject.class, NodeProgress.class, Duration.ofSeconds(5));

    private static final Logger LOG = LoggerFactory.getLogger(RestoreAgent.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** What a call refers to: a directory, or the id of a restore. */
    record Subject(String name) {}

    private final RestoreParts node;
    private final Staging staging;
    private final TokenCipher cipher = new TokenCipher();
    private final BackgroundExecutor executor =
            new BackgroundExecutor(
                    "restore", 1, (_, e) -> LOG.error("Failed to continue the restore", e));

    /** The restores whose orders this node is sending. */
    private final Set<String> starting = ConcurrentHashMap.newKeySet();

    private volatile boolean isRestarting;

    /** Starts serving the other nodes, and resumes a restore that a restart has interrupted. */
    public RestoreAgent(RestoreParts node) {
        this.node = node;
        staging = new Staging(node);
        node.calls()
                .serve(
                        EXAMINE,
                        directory -> NodeCondition.of(node, cipher.publicKey(), directory.name()));
        node.calls().serve(STAGE, this::stage);
        node.calls().serve(PROGRESS, restore -> progress(restore.name()));
        node.operations().observe(this::operations);
        executor.repeat(Duration.ZERO, POLL_INTERVAL, this::poll);
    }

    RestoreParts node() {
        return node;
    }

    /** Records a new restore and sends the orders. It fails as a whole if a node refuses one. */
    void start(RestorePlanner.Plan plan, String who, String from) {
        String id = ClusterId.generate(new SecureRandom()).value();
        RestorePreview preview = plan.preview();
        starting.add(id);
        try {
            node.shared()
                    .change(shared -> {
                        RestoreRecord last = RestoreRecord.in(shared);
                        node.operations().requireLocks(shared, OperationType.RESTORE, "");
                        return new RestoreRecord(
                                        last.number() + 1,
                                        id,
                                        Phase.STARTING,
                                        preview.backup(),
                                        preview.untilMs(),
                                        who,
                                        from,
                                        node.self(),
                                        System.currentTimeMillis())
                                .toChange(Phase.STARTING, Text.EMPTY);
                    });
            RestoreRecord restore = RestoreRecord.in(node.shared().current());
            if (restore.id().equals(id)) {
                sendOrders(plan, restore);
            }
        } finally {
            starting.remove(id);
        }
    }

    /** Returns whether a restore has started, and this node has yet to switch to its data. */
    boolean isInProgress(RestoreRecord restore) {
        return restore.phase().isUndecided()
                || (restore.phase() == Phase.DECIDED && staging.job().isPresent());
    }

    /**
     * After the switch a restore holds no lock, because its groups may need a repair to get
     * masters.
     */
    private List<Operation> operations(KeyValues shared) {
        RestoreRecord restore = RestoreRecord.in(shared);
        return restore
                .asOperation(RestoreRecord.failureIn(shared))
                .map(each -> isInProgress(restore) ? each : each.withoutLocks())
                .stream()
                .toList();
    }

    private void sendOrders(RestorePlanner.Plan plan, RestoreRecord restore) {
        try {
            plan.publicKeys()
                    .forEach((name, key) -> {
                        String order =
                                LENIENT.valueToTree(plan.orders().apply(restore, name)).toString();
                        Subject _ = node.calls().call(name, STAGE, TokenCipher.seal(order, key));
                    });
        } catch (ManagementException e) {
            advance(restore, Phase.FAILED, e.text());
            throw e;
        }
        advance(restore, Phase.STAGING, Text.EMPTY);
    }

    private Subject stage(TokenCipher.Sealed sealed) {
        try {
            StagingOrder order = LENIENT.readValue(cipher.open(sealed), StagingOrder.class);
            staging.start(order);
            return new Subject(order.restore().id());
        } catch (JsonProcessingException e) {
            // Omit the parser's message, which may quote a secret.
            throw Reason.INVALID.because(
                    "RESTORE_ORDER_UNREADABLE",
                    "Node {0} cannot read the order; run the same release on all nodes",
                    node.self());
        }
    }

    /**
     * Cancels the restore in progress.
     *
     * @throws ManagementException CONFLICT if there is none, or it is already decided
     */
    void cancel() {
        node.shared()
                .change(shared -> {
                    RestoreRecord restore = RestoreRecord.in(shared);
                    if (!restore.phase().isUndecided() || isRestoredBy(restore)) {
                        throw Reason.CONFLICT.because(
                                "RESTORE_NOT_STAGING",
                                "No restore is being staged, so there is nothing to" + " cancel");
                    }
                    return restore.toChange(Phase.CANCELLED, Text.EMPTY);
                });
    }

    RestoreStatus status() {
        KeyValues shared = node.shared().current();
        RestoreRecord restore = RestoreRecord.in(shared);
        Phase phase = isRestarting ? Phase.DECIDED : restore.phase();
        return new RestoreStatus(
                restore.id(),
                phase,
                restore.backup(),
                restore.untilMs(),
                restore.who(),
                restore.startedMs(),
                RestoreRecord.failureIn(shared),
                phase == Phase.STAGING ? progressOfAll(restore) : List.of());
    }

    private NodeProgress progress(String id) {
        return staging.job()
                .filter(job -> job.ticket.id().equals(id))
                .map(job -> {
                    Stage stage = job.stage;
                    return new NodeProgress(
                            node.self(),
                            stage,
                            stage == Stage.READY ? 100 : job.percent,
                            job.failure);
                })
                .orElseGet(() -> new NodeProgress(node.self(), Stage.ABSENT, 0, Text.EMPTY));
    }

    private List<NodeProgress> progressOfAll(RestoreRecord restore) {
        return node.calls()
                .callAll(node.nodes(), PROGRESS, new Subject(restore.id()))
                .map(
                        (_, progress) -> progress,
                        (name, cause) -> new NodeProgress(name, Stage.UNKNOWN, 0, cause.text()));
    }

    private void poll() {
        try {
            RestoreRecord restore = RestoreRecord.in(node.shared().current());
            staging.job().ifPresent(job -> follow(job, restore));
            if (isRestarting) {
                return;
            }
            if (restore.phase() == Phase.RESTARTED) {
                finish(restore);
            } else if (restore.phase().isUndecided() && !isRestoredBy(restore)) {
                drive(restore);
            }
        } catch (ManagementException | WaystationException e) {
            LOG.debug("The restore cannot continue yet: {}", e.getMessage());
        }
    }

    /** Returns whether this cluster is the result of a restore, whatever an old record says. */
    private boolean isRestoredBy(RestoreRecord restore) {
        return node.transport()
                .features()
                .clusterId()
                .map(ClusterId::value)
                .equals(Optional.of(restore.id()));
    }

    /**
     * Installs or deletes what this node has staged. The cached record may be old, so only facts
     * that never change are used: a final phase, a later restore, or a peer that has switched.
     */
    private void follow(Staging.Job job, RestoreRecord restore) {
        boolean isSame = restore.id().equals(job.ticket.id());
        boolean isDecided =
                (isSame && restore.phase() == Phase.DECIDED)
                        || node.transport().hasRefusedCluster(new ClusterId(job.ticket.id()));
        if (isDecided) {
            if (job.stage == Stage.READY && !isRestarting) {
                staging.decide(job);
                isRestarting = true;
                LOG.info("Restore {} is decided; restarting on the restored data", job.ticket.id());
                node.restarts().restartUnannounced();
            }
        } else if (!isRestarting
                && (isSame
                        ? !restore.phase().isUndecided()
                        : restore.number() >= job.ticket.number())) {
            staging.discard(job);
        }
    }

    private void drive(RestoreRecord restore) {
        if (restore.phase() == Phase.STARTING) {
            if (restore.coordinator().equals(node.self()) && !starting.contains(restore.id())) {
                advance(restore, Phase.FAILED, restarted(node.self()));
            }
            return;
        }
        List<NodeProgress> nodes = progressOfAll(restore);
        Optional<Text> failure = nodes.stream().flatMap(each -> failure(each).stream()).findFirst();
        if (failure.isPresent()) {
            advance(restore, Phase.FAILED, failure.get());
        } else if (nodes.stream().allMatch(each -> each.stage() == Stage.READY)) {
            decide(restore);
        }
    }

    private static Optional<Text> failure(NodeProgress node) {
        return switch (node.stage()) {
            case FAILED ->
                    Optional.of(
                            Text.of(
                                    "RESTORE_STAGING_FAILED",
                                    "Node {0} could not stage its data: {1}",
                                    node.node(),
                                    node.detail()));
            case ABSENT -> Optional.of(restarted(node.node()));
            case UNKNOWN, COPYING, READY -> Optional.empty();
        };
    }

    private static Text restarted(String node) {
        return Text.of(
                "RESTORE_NODE_RESTARTED",
                "Node {0} restarted or joined before it had staged its data. Start the restore"
                        + " again",
                node);
    }

    private void decide(RestoreRecord restore) {
        if (node.isPaired()) {
            advance(restore, Phase.FAILED, PAIRED);
        } else if (staging.job().filter(job -> job.ticket.nodes().equals(node.nodes())).isEmpty()
                || !node.topology().current().leavingNodes().isEmpty()) {
            advance(
                    restore,
                    Phase.FAILED,
                    Text.of(
                            "RESTORE_NODES_CHANGED",
                            "The nodes of the cluster have changed. Start the restore again"));
        } else {
            advance(restore, Phase.DECIDED, Text.EMPTY);
        }
    }

    private void finish(RestoreRecord restore) {
        if (Files.exists(node.data().resolve(BackupSettings.PENDING))) {
            return;
        }
        if (BrokerGroup.allHaveMasters(node.groups().read().groups())) {
            advance(restore, Phase.DONE, Text.EMPTY);
        }
    }

    /** Moves a restore to the next phase, unless it has left the phase in which it was seen. */
    private void advance(RestoreRecord seen, Phase next, Text failure) {
        boolean[] isChanged = {false};
        node.shared()
                .change(shared -> {
                    isChanged[0] = RestoreRecord.in(shared).equals(seen);
                    return isChanged[0] ? seen.toChange(next, failure) : Map.of();
                });
        if (isChanged[0] && next != Phase.STAGING) {
            node.guard()
                    .record(
                            seen.who(),
                            seen.from(),
                            next == Phase.DECIDED ? "RESTORE_DECIDED" : "RESTORE_ENDED",
                            new Change(seen.backup(), "", seen.id()),
                            next == Phase.FAILED
                                    ? ActionGuard.failure(Reason.FAILED, failure)
                                    : Text.plain(ActionGuard.DONE));
        }
    }

    @Override
    public void close() {
        // No interrupt, because it would close the files of the key-values and the audit log.
        executor.shutdown();
        if (!executor.awaitTermination(CLOSE_TIMEOUT)) {
            LOG.warn("A step of the restore is still running at shutdown");
        }
        staging.close();
    }
}
