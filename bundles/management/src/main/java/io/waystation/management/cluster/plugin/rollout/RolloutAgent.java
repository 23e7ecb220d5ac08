package io.waystation.management.cluster.plugin.rollout;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.plugin.rollout.PluginJournal.Trial;
import io.waystation.management.cluster.plugin.rollout.Rollout.Step;
import io.waystation.management.cluster.plugin.rollout.Rollout.StepState;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Makes this node follow the {@link PluginCatalog}: it takes its turn in a rollout, ends the turn
 * of a lost node, and installs or deletes what it has missed. One thread calls {@link #step}; any
 * thread may call {@link #problems}.
 */
final class RolloutAgent {

    private static final Logger LOG = LoggerFactory.getLogger(RolloutAgent.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final Peers peers;
    private final KeyValueCache store;
    private final JarStore jars;
    private final PluginInstaller installer;
    private final PluginJournal journal;
    private final Consumer<Rollout> onFailure;
    private final TurnTimer timer = new TurnTimer();

    /** Why this node lacks a release of the catalog. */
    private final Map<PluginRelease, Text> problems = new ConcurrentHashMap<>();

    /** The releases that did not start here. They are tried again only after a restart. */
    private final Set<PluginRelease> rejected = new HashSet<>();

    /** The release whose turn this process has begun, as opposed to one before a restart. */
    private @Nullable PluginRelease begun;

    /** The result of this node's turn, kept until the catalog has it. */
    private @Nullable Result unreported;

    private long nextCatchUpNs = System.nanoTime();

    private record Result(PluginRelease release, Step turn, Step outcome) {}

    /**
     * Creates the agent.
     *
     * @param onFailure is called with the rollout when this node records its failure
     */
    RolloutAgent(
            Peers peers,
            KeyValueCache store,
            JarStore jars,
            PluginInstaller installer,
            Consumer<Rollout> onFailure) {
        this.peers = peers;
        this.store = store;
        this.jars = jars;
        this.installer = installer;
        this.onFailure = onFailure;
        journal = installer.journal();
    }

    /** Returns the releases of the catalog that this node failed to install, with the reasons. */
    Map<PluginRelease, Text> problems() {
        return Map.copyOf(problems);
    }

    /**
     * Does the next piece of work, and returns whether more may follow at once.
     *
     * @throws ManagementException FAILED if the controller has no leader; call it again later
     */
    boolean step() throws IOException {
        if (unreported != null) {
            record(unreported);
            unreported = null;
            return true;
        }
        PluginCatalog catalog = PluginCatalog.of(store.current());
        problems.keySet().retainAll(catalog.plugins());
        rejected.retainAll(catalog.plugins());
        Trial trial = journal.trial().orElse(null);
        if (trial != null && settle(trial, catalog)) {
            return true;
        }
        Rollout rollout = catalog.running().orElse(null);
        if (rollout == null) {
            return delete(catalog) || catchUp(catalog);
        }
        Step turn = rollout.turn().orElseThrow();
        Optional<Step> outcome =
                turn.node().equals(peers.self())
                        ? Optional.of(takeTurn(rollout.release(), turn))
                        : timer.check(rollout.release(), turn, peers.isReachable(turn.node()));
        if (outcome.isEmpty()) {
            return false;
        }
        Result result = new Result(rollout.release(), turn, outcome.get());
        if (turn.node().equals(peers.self())) {
            unreported = result;
        } else {
            // Not kept for a retry: if the controller is unreachable, this node may be the lost
            // one.
            timer.reset();
            record(result);
        }
        return true;
    }

    /** Commits or undoes the open trial if its rollout has decided, and returns whether it has. */
    private boolean settle(Trial trial, PluginCatalog catalog) throws IOException {
        if (trial.hasStarted()
                && catalog.plugins().stream().anyMatch(each -> each.id().equals(trial.id()))) {
            journal.commit(trial);
            return true;
        }
        if (catalog.running()
                .filter(rollout -> rollout.release().id().equals(trial.id()))
                .filter(rollout -> trial.hasStarted() && rollout.isOpenFor(peers.self()))
                .isPresent()) {
            return false;
        }
        Text _ = installer.restore(trial);
        return true;
    }

    private Step takeTurn(PluginRelease release, Step turn) throws IOException {
        Optional<Trial> trial = journal.trial();
        if (turn.state() == StepState.WAITING) {
            begun = release;
            return turn.to(StepState.INSTALLING, Text.EMPTY);
        }
        if (turn.state() == StepState.INSTALLED) {
            Text problem = trial.isEmpty() ? Text.EMPTY : installer.restore(trial.get());
            return turn.to(
                    problem.isEmpty() ? StepState.RESTORED : StepState.RESTORE_FAILED, problem);
        }
        Text problem = Text.EMPTY;
        if (trial.isEmpty()) {
            problem =
                    release.equals(begun)
                            ? installInTurn(release)
                            : Text.of(
                                    "PLUGIN_NODE_RESTARTED",
                                    "The node restarted while it installed the plugin");
        }
        return turn.to(problem.isEmpty() ? StepState.INSTALLED : StepState.FAILED, problem);
    }

    private Text installInTurn(PluginRelease release) {
        try {
            return install(release);
        } catch (IOException | ManagementException | WaystationException e) {
            return describe(e);
        }
    }

    private Text install(PluginRelease release) throws IOException {
        jars.fetch(release.sha256(), peers.calls(), peers.others());
        return installer.install(release);
    }

    /** Stores the outcome of a turn, unless another node has ended that turn. */
    private void record(Result result) {
        boolean isStored =
                PluginCatalog.update(
                        store,
                        catalog ->
                                catalog.running()
                                        .filter(each -> each.release().equals(result.release()))
                                        .filter(each ->
                                                each.turn().equals(Optional.of(result.turn())))
                                        .map(each -> catalog.with(each.with(result.outcome())))
                                        .orElse(catalog));
        if (isStored && result.outcome().state() == StepState.FAILED) {
            Optional.ofNullable(PluginCatalog.of(store.current()).rollout()).ifPresent(onFailure);
        }
    }

    private boolean delete(PluginCatalog catalog) throws IOException {
        for (PluginCatalog.Removal removal : catalog.removals()) {
            if (removal.nodes().contains(peers.self())) {
                // Act only on the controller's current state: the plugin may be installed again.
                store.refresh();
                if (PluginCatalog.of(store.current()).equals(catalog)) {
                    installer.remove(removal.name());
                    boolean _ =
                            PluginCatalog.update(
                                    store, now -> now.removed(removal.name(), peers.self()));
                }
                return true;
            }
        }
        return false;
    }

    /** Installs one release that this node has missed, because it was down or has just joined. */
    private boolean catchUp(PluginCatalog catalog) throws IOException {
        if (System.nanoTime() - nextCatchUpNs < 0) {
            return false;
        }
        for (PluginRelease release : catalog.plugins()) {
            if (!journal.hasInstalled(release) && !rejected.contains(release)) {
                try {
                    Text problem = install(release);
                    problems.remove(release);
                    if (!problem.isEmpty()) {
                        problems.put(release, problem);
                        rejected.add(release);
                    }
                    return true;
                } catch (IOException | ManagementException | WaystationException e) {
                    if (problems.put(release, describe(e)) == null) {
                        LOG.warn(
                                "Cannot install the cluster's plugin {} yet, and will retry: {}",
                                release.name(),
                                describe(e));
                    }
                    if (journal.trial().isPresent()) {
                        return false;
                    }
                }
            }
        }
        nextCatchUpNs = System.nanoTime() + RETRY_INTERVAL.toNanos();
        jars.retain(catalog.jars());
        return false;
    }

    private static Text describe(Exception e) {
        return e instanceof IOException ? Text.plain(e.toString()) : Text.of(e);
    }
}
