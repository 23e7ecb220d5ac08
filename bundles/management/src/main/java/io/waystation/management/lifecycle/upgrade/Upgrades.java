package io.waystation.management.lifecycle.upgrade;

import io.waystation.internal.cluster.ClusterUpgrade;
import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.internal.cluster.UpgradeStatus;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.recovery.site.LocalSite;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reports and finalizes a rolling upgrade on behalf of one operator. Thread-safe. */
public final class Upgrades {

    public static final Action FINALIZE_UPGRADE =
            Action.of("FINALIZE_UPGRADE", Role.OPERATOR).previewedBy(Role.VIEWER);

    private static final int IGNORED_NODES_MAX = 50;

    private final ActionContext context;
    private final ClusterUpgrade cluster;
    private final MinInSyncChoices minimums;
    private final List<ChoiceSource> sources;

    public Upgrades(
            ActionContext context,
            ClusterUpgrade cluster,
            LocalSite site,
            Controller controller,
            AccessChoices access,
            KeyValueCache shared) {
        this.context = context;
        this.cluster = cluster;
        this.minimums = new MinInSyncChoices(controller, context.user());
        this.sources =
                List.of(
                        access,
                        new SiteChoices(site),
                        minimums,
                        new NamespaceChoice(shared),
                        new BackupChoices(shared));
    }

    /**
     * Returns the nodes' feature levels, and the conditions that currently prevent finalizing the
     * upgrade.
     *
     * @param ignoreNodes the ids of retired nodes, which are excluded from the check
     */
    @Endpoint(
            route = "GET /cluster",
            action = "FINALIZE_UPGRADE",
            summary = "Previews finalization: cluster id, feature levels, blockers and choices")
    public Upgrade status(@Default("") List<String> ignoreNodes) {
        return context.preview(
                FINALIZE_UPGRADE,
                () -> {
                    Set<NodeId> ignored = nodeIds(ignoreNodes);
                    return describe(cluster.status(ignored));
                });
    }

    /**
     * Raises the cluster to the latest feature level. Irreversible; blocks for up to ten seconds.
     *
     * @param ignoreNodes the ids of retired nodes, which are excluded from the check
     * @param choices the value for each of the {@link Upgrade#choices}, by its key
     * @throws ManagementException CONFLICT while a node runs an older release or is unreachable, or
     *     a choice is missing; FAILED if a node has not stored the new feature level
     */
    @Endpoint(
            route = "POST /cluster/finalize-upgrade",
            action = "FINALIZE_UPGRADE",
            summary = "Raises the cluster to the latest feature level; irreversible")
    public Upgrade finalizeUpgrade(
            @Default("") List<String> ignoreNodes, @Default("") Map<String, String> choices) {
        Set<NodeId> ignored = nodeIds(ignoreNodes);
        UpgradeStatus before = cluster.status(ignored);
        String after =
                before.supportedLevel()
                        + (ignored.isEmpty() ? "" : ", ignoring " + ignored)
                        + (choices.isEmpty() ? "" : ", choosing " + new TreeMap<>(choices));
        return context.apply(
                FINALIZE_UPGRADE,
                new Change("feature level", Integer.toString(before.featureLevel()), after),
                () -> {
                    // Nothing is stored while an older node may still run.
                    List<Text> blockers = cluster.status(ignored).blockers();
                    if (blockers.isEmpty()) {
                        choose(openChoices(before), choices);
                    } else if (!openChoices(before).isEmpty()) {
                        throw new ManagementException(Reason.CONFLICT, Text.join(" ", blockers));
                    }
                    Upgrade finalized = raise(ignored);
                    if (before.featureLevel() < FeatureLevel.V7.number()) {
                        minimums.letSingleReplicasRise();
                    }
                    return finalized;
                });
    }

    private Upgrade describe(UpgradeStatus status) {
        return Upgrade.of(status, List.copyOf(openChoices(status).keySet()));
    }

    private Map<UpgradeChoice, ChoiceSource> openChoices(UpgradeStatus status) {
        Map<UpgradeChoice, ChoiceSource> open = new LinkedHashMap<>();
        if (status.featureLevel() < FeatureLevel.V7.number()) {
            sources.forEach(source -> source.open().forEach(choice -> open.put(choice, source)));
        }
        return open;
    }

    private void choose(Map<UpgradeChoice, ChoiceSource> open, Map<String, String> answers) {
        answers.forEach((key, value) -> {
            // An answer may be repeated, for example at the second site.
            if (open.keySet().stream().noneMatch(choice -> choice.key().equals(key))
                    && sources.stream().noneMatch(source -> source.isSet(key, value))) {
                throw Reason.INVALID.because(
                        "CHOICE_NOT_OPEN", "The upgrade does not ask for a value of {0}", key);
            }
        });
        List<Text> missing =
                open.keySet().stream()
                        .filter(choice -> !choice.isAnsweredIn(answers))
                        .map(UpgradeChoice::request)
                        .toList();
        if (!missing.isEmpty()) {
            throw new ManagementException(Reason.CONFLICT, Text.join(" ", missing));
        }
        open.forEach((choice, source) ->
                source.store(choice.key(), answers.getOrDefault(choice.key(), "")));
    }

    private Upgrade raise(Set<NodeId> ignored) {
        try {
            return describe(cluster.finalizeUpgrade(ignored));
        } catch (WaystationException e) {
            Reason reason = e.category() == Category.ERROR ? Reason.CONFLICT : Reason.FAILED;
            throw new ManagementException(reason, Text.of(e), e);
        }
    }

    private static Set<NodeId> nodeIds(List<String> names) {
        try {
            Check.input(
                    names.size() <= IGNORED_NODES_MAX,
                    "At most %s nodes can be ignored",
                    IGNORED_NODES_MAX);
            return names.stream().map(NodeId::new).collect(Collectors.toCollection(TreeSet::new));
        } catch (WaystationException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        }
    }
}
