package io.waystation.management.recovery.site.store;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.ManagementException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which site configuration is in force on this node, and keeps it on disk. Thread-safe;
 * only {@link #state} does not block.
 */
final class SiteInForce {
    private static final Logger LOG = LoggerFactory.getLogger(SiteInForce.class);

    private final SiteFiles source;
    private final SiteCopyFiles disk;
    private final ClusterFeatures features;
    private final boolean isStandalone;
    private final InstantSource clock;
    private volatile State state = new State(SiteConfiguration.UNKNOWN, -1, List.of(), false);

    // The following fields are guarded by this object's monitor.
    private SiteConfiguration files;
    private Text rejected = Text.EMPTY;
    private Text writeProblem = Text.EMPTY;

    /** Null while this node does not know its site's configuration. */
    private @Nullable SiteCopy copy;

    /**
     * The outcome on this node.
     *
     * @param durableRevision the revision that a restart would find
     * @param hasStoredKey whether the link uses a key other than the one in this node's key store
     */
    record State(
            SiteConfiguration inForce,
            long durableRevision,
            List<Text> problems,
            boolean hasStoredKey) {}

    /**
     * A revision for the controller.
     *
     * @param changedKeys the changes in this node's files that it includes
     */
    record Proposal(SiteRevision revision, Set<String> changedKeys) {}

    /**
     * Loads this node's copy.
     *
     * @param isInitialVoter whether the settings let this node take part in creating a cluster
     */
    SiteInForce(
            SiteFiles source,
            SiteCopyFiles disk,
            ClusterFeatures features,
            boolean isStandalone,
            boolean isInitialVoter,
            InstantSource clock) {
        this.source = source;
        this.disk = disk;
        this.features = features;
        this.isStandalone = isStandalone;
        this.clock = clock;
        files = source.read();
        copy = disk.read().orElse(mustAskController(isInitialVoter) ? null : SiteCopy.EMPTY);
        poll();
    }

    /** Returns whether a node without a readable copy cannot rely on its settings file. */
    private synchronized boolean mustAskController(boolean isInitialVoter) {
        if (!disk.damage().isEmpty()) {
            return true;
        }
        if (isStandalone || files.isWitness()) {
            return false;
        }
        // A new cluster serves clients at once. Should its node turn out to join a paired site, it
        // has no site name until it hears from the controller, so it can write to no linked log.
        boolean mayBeNewCluster =
                isInitialVoter && !features.isRejoining() && files.site().isEmpty();
        return isChangeable() || !mayBeNewCluster;
    }

    State state() {
        return state;
    }

    /** Returns false until a new or emptied node has joined its cluster. */
    boolean isChangeable() {
        return features.clusterId().isPresent();
    }

    /** Returns whether this node's copy is the only one, because no controller holds it. */
    synchronized boolean isLocal() {
        return isStandalone || site().isWitness();
    }

    /** Returns the configuration of the whole site, on which a change is based. */
    synchronized SiteConfiguration site() {
        return copy == null ? SiteConfiguration.UNKNOWN : latest().configuration();
    }

    private synchronized SiteRevision latest() {
        SiteRevision shared = copy == null ? null : copy.shared();
        if (shared != null) {
            return shared;
        }
        return new SiteRevision(files, 0, "", files.isPaired() ? SiteFiles.PER_NODE : Set.of());
    }

    /** Returns the revision that would store the given configuration. */
    synchronized SiteRevision next(SiteConfiguration configuration) {
        SiteRevision latest = latest();
        if (configuration.isWitness() || latest.configuration().isWitness()) {
            // What a witness stores must never replace the configuration of its own cluster.
            latest = new SiteRevision(latest.configuration(), latest.changedMs(), "", Set.of());
            return latest.next(configuration, clock.millis(), "").withinLimit();
        }
        return latest.next(configuration, clock.millis(), clusterId()).withinLimit();
    }

    private String clusterId() {
        return features.clusterId().map(ClusterId::value).orElse("");
    }

    /** Looks for a replaced key store or a completed join, and repeats a failed write. */
    synchronized void poll() {
        files = source.read();
        if (disk.hasFoundKey()) {
            copy = disk.read().orElse(copy);
        }
        if (copy != null) {
            update(copy.afterReading(files));
            if (isLocal()) {
                proposal(null).ifPresent(this::accept);
            }
        } else {
            publish(SiteConfiguration.UNKNOWN, -1);
        }
    }

    /**
     * Adopts the controller's revision, unless this node has a later one.
     *
     * @param stored null if the controller has none
     * @return what the controller lacks, if anything
     */
    synchronized Optional<Proposal> follow(@Nullable SiteRevision stored) {
        if (isLocal()) {
            return Optional.empty();
        }
        SiteCopy known = copy == null ? SiteCopy.EMPTY.afterReading(files) : copy;
        SiteRevision own = known.shared();
        if (stored != null && (own == null || !own.supersedes(stored))) {
            known = known.with(stored);
        } else if (own == null) {
            known = known.withoutPending(known.pending());
        }
        update(known);
        SiteRevision kept = known.shared();
        if (kept == null || kept.equals(stored) || !isChangeable()) {
            return proposal(stored);
        }
        long storedRevision = stored == null ? 0 : stored.configuration().revision();
        return Optional.of(new Proposal(kept.restoredOver(storedRevision, clusterId()), Set.of()));
    }

    /** Returns the revision that this node's files call for, if any. */
    private synchronized Optional<Proposal> proposal(@Nullable SiteRevision stored) {
        SiteCopy known = copy;
        if (known == null || !isChangeable()) {
            return Optional.empty();
        }
        if (known.shared() == null) {
            // A node whose files have no link proposes nothing: those of another node may have one.
            return stored == null && SiteFiles.isLinked(files) && !files.keys().isEmpty()
                    ? Optional.of(new Proposal(SiteRevision.first(files, clusterId()), Set.of()))
                    : Optional.empty();
        }
        return known.pending().isEmpty()
                ? Optional.empty()
                : Optional.of(new Proposal(next(known.intended(files)), known.pending()));
    }

    /** Adopts a revision that has been stored, unless a later one has arrived meanwhile. */
    synchronized void accept(Proposal stored) {
        SiteCopy known = copy == null ? SiteCopy.EMPTY.afterReading(files) : copy;
        SiteRevision own = known.shared();
        if (own == null || !own.supersedes(stored.revision)) {
            known = known.with(stored.revision);
        }
        update(known.withoutPending(stored.changedKeys));
    }

    /**
     * Stores a revision that only this node holds.
     *
     * @throws ManagementException FAILED if it cannot be written; nothing is changed then
     */
    synchronized void store(SiteRevision revision) {
        SiteCopy next = (copy == null ? SiteCopy.EMPTY.afterReading(files) : copy).with(revision);
        disk.write(next);
        update(next);
    }

    private synchronized void update(SiteCopy next) {
        SiteCopy valid = withValidChanges(next);
        copy = valid;
        SiteConfiguration inForce = valid.inForce(files);
        long durableRevision = inForce.revision();
        try {
            // A cluster node also stores that there is no revision, so that it need not ask again.
            if (valid.shared() != null || (isChangeable() && !isStandalone)) {
                disk.write(valid);
            }
            writeProblem = Text.EMPTY;
        } catch (ManagementException e) {
            writeProblem =
                    Text.of(
                            "SITE_NOT_STORED",
                            "{0}. A restart would lose the site configuration",
                            Text.of(e));
            durableRevision = Math.min(durableRevision, state.durableRevision);
        }
        publish(inForce, durableRevision);
    }

    /** Drops the changes in the files if they are in force already or contradict the revision. */
    private synchronized SiteCopy withValidChanges(SiteCopy next) {
        SiteRevision shared = next.shared();
        if (shared == null || next.pending().isEmpty()) {
            return next;
        }
        try {
            SiteConfiguration intended = next.intended(files).validated();
            SiteRevision _ = shared.next(intended, 0, "").withinLimit();
            return intended.equals(shared.configuration())
                    ? next.withoutPending(next.pending())
                    : next;
        } catch (WaystationException e) {
            rejected =
                    Text.of(
                            "SITE_FILE_CHANGE_REJECTED",
                            "The change of {0} in the settings file is not in force: {1}. Use"
                                    + " 'waystation dr set'",
                            String.join(", ", next.pending()),
                            Text.of(e));
            return next.withoutPending(next.pending());
        }
    }

    private synchronized void publish(SiteConfiguration inForce, long durableRevision) {
        boolean lacksKey = SiteFiles.isLinked(inForce) && inForce.keys().isEmpty();
        List<Text> problems =
                Stream.of(rejected, writeProblem, lacksKey ? keyProblem() : Text.EMPTY, damage())
                        .filter(problem -> !problem.isEmpty())
                        .toList();
        problems.stream()
                .filter(problem -> !state.problems.contains(problem))
                .forEach(problem -> LOG.error("{}", problem));
        if (!inForce.equals(state.inForce) && !inForce.equals(SiteConfiguration.NONE)) {
            log(inForce);
        }
        boolean hasStoredKey = !inForce.keys().isEmpty() && !inForce.keys().equals(files.keys());
        state = new State(inForce, durableRevision, problems, hasStoredKey);
    }

    private synchronized Text keyProblem() {
        return disk.isLocked()
                ? Text.of(
                        "SITE_KEY_LOCKED",
                        "The DR link's key cannot be decrypted; see 'waystation secrets status'")
                : source.keyProblem();
    }

    private synchronized void log(SiteConfiguration inForce) {
        if (!inForce.isKnown()) {
            return;
        }
        LOG.info("Site configuration, revision {}: {}", inForce.revision(), inForce.settings());
        Set<String> outdated = SiteFiles.difference(files, inForce);
        outdated.retainAll(SiteFiles.summary(files).keySet());
        if (!outdated.isEmpty()) {
            LOG.info("The site configuration overrides {} in the settings file", outdated);
        }
    }

    private synchronized Text damage() {
        if (copy != null || disk.damage().isEmpty()) {
            return Text.EMPTY;
        }
        Text remedy =
                isStandalone
                        ? Text.of(
                                "SITE_DAMAGE_RESTORE",
                                "Restore a backup, or delete the files, restart and pair again")
                        : Text.of(
                                "SITE_DAMAGE_REFETCH",
                                "It is fetched again once the controller has a leader");
        return Text.of(
                "SITE_CONFIGURATION_DAMAGED",
                "This node serves no clients, because its site configuration is damaged: {0}. {1}",
                String.join(", ", disk.damage()),
                remedy);
    }
}
