package io.waystation.management.cluster.settings;

import io.waystation.controller.GroupRecord;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.config.LimitChanges;
import io.waystation.management.cluster.settings.NodeSettingsReport.NodeStatus;
import io.waystation.management.cluster.settings.SettingsAgent.Edit;
import io.waystation.management.cluster.settings.SettingsAgent.Outcome;
import io.waystation.management.cluster.settings.SettingsAgent.Snapshot;
import io.waystation.management.cluster.settings.SettingsPlan.Difference;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.EnteredAge;
import io.waystation.spi.settings.PluginSettings;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads and changes the settings files of the cluster's nodes on behalf of one operator. A saved
 * value takes effect at the node's next start. An empty list of nodes selects all. Thread-safe.
 */
public final class NodeSettings {
    public static final Action SEE_NODE_SETTINGS = Action.of("SEE_NODE_SETTINGS", Role.VIEWER);

    // A preview probes ports and files of the nodes, so it needs the same role as the change.
    public static final Action CHANGE_NODE_SETTINGS =
            Action.of("CHANGE_NODE_SETTINGS", Role.ADMINISTRATOR)
                    .previewedBy(Role.ADMINISTRATOR)
                    .allowedForLocalUser();

    private static final int CHANGES_MAX = 200;
    private static final int VALUE_CHARS_MAX = 4_000;

    private final ActionContext context;
    private final NodeCalls calls;
    private final LocalNode self;

    private final Controller controller;
    private final SiteConfigurations sites;
    private final Cluster cluster;

    public NodeSettings(
            ActionContext context,
            NodeCalls calls,
            LocalNode self,
            Controller controller,
            SiteConfigurations sites,
            Cluster cluster) {
        this.cluster = cluster;
        this.sites = sites;
        this.context = context;
        this.calls = calls;
        this.self = self;

        this.controller = controller;
    }

    /** Returns the ids of all nodes. */
    public List<String> nodes() {
        return context.read(SEE_NODE_SETTINGS, () -> select(List.of()));
    }

    /** Returns the settings of the nodes. A node that does not respond is reported as unknown. */
    @Endpoint(
            route = "GET /node-settings",
            action = "SEE_NODE_SETTINGS",
            summary = "Returns each node setting with its effective and its saved values")
    public NodeSettingsReport read(@Default("") List<String> nodes) {
        return context.read(
                SEE_NODE_SETTINGS,
                () -> new SettingsTable(snapshots(select(nodes)), groups(), policy()).report());
    }

    @Endpoint(
            route = "POST /node-settings",
            action = "CHANGE_NODE_SETTINGS",
            summary = "Saves settings for the next start of the nodes, or previews that")
    SettingsPlan change(
            @Default("") List<String> nodes,
            Map<String, String> changes,
            @Default("false") boolean preview,
            @Default("false") boolean acceptLoss) {
        return preview ? preview(nodes, changes) : save(nodes, changes, acceptLoss);
    }

    /**
     * Checks a change on every selected node, and returns what it would do.
     *
     * @param changes the new values by key; an empty value restores the default
     * @throws ManagementException INVALID if a node could not start or work with the change, FAILED
     *     if one does not respond
     */
    public SettingsPlan preview(List<String> nodes, Map<String, String> changes) {
        return context.preview(CHANGE_NODE_SETTINGS, () -> plan(select(nodes), edit(changes)));
    }

    /**
     * Saves a change once every selected node has accepted it.
     *
     * @throws ManagementException as {@link #preview} does, and nothing is changed; or FAILED with
     *     the nodes that have saved it, if one fails in between
     */
    public SettingsPlan save(List<String> nodes, Map<String, String> changes, boolean acceptLoss) {
        Map<String, String> shown = new TreeMap<>(changes);
        shown.replaceAll(Declaration::shown);
        return context.apply(
                CHANGE_NODE_SETTINGS,
                new Change(
                        nodes.isEmpty() ? "all nodes" : String.join(", ", nodes),
                        savedValues(nodes, changes.keySet()),
                        shown.toString()),
                () -> {
                    List<String> selected = select(nodes);
                    Edit edit = edit(changes);
                    SettingsPlan plan = plan(selected, edit);
                    limitChanges(plan.changes()).require(acceptLoss);
                    selected.forEach(node -> save(node, edit, selected));
                    return plan;
                });
    }

    /** Describes the values that a change replaces, for the audit log. */
    private String savedValues(List<String> nodes, Set<String> keys) {
        List<String> selected =
                nodes().stream().filter(node -> nodes.isEmpty() || nodes.contains(node)).toList();
        return snapshots(selected).stream()
                .map(node -> {
                    Map<String, String> values = new TreeMap<>(node.saved());
                    values.keySet().retainAll(keys);
                    return node.status().node() + ": " + values;
                })
                .collect(Collectors.joining(", "));
    }

    private void save(String node, Edit edit, List<String> selected) {
        try {
            Outcome _ = call(node, SettingsAgent.SAVE, edit);
        } catch (ManagementException e) {
            throw Reason.FAILED
                    .because(
                            "SETTINGS_PARTLY_SAVED",
                            "The change is saved only on {0}; repeat it. {1}",
                            selected.subList(0, selected.indexOf(node)),
                            Text.of(e))
                    .causedBy(e);
        }
    }

    private Edit edit(Map<String, String> changes) {
        if (changes.isEmpty() || changes.size() > CHANGES_MAX) {
            throw Reason.INVALID.because(
                    "SETTINGS_COUNT", "A change must name 1 to {0} settings", CHANGES_MAX);
        }
        Function<String, ManagedBy> policy = policy();
        Map<String, String> normalized = new TreeMap<>();
        changes.forEach((key, text) -> {
            check(key, text, policy.apply(key));
            EnteredAge.checkSetting(key, text);
            normalized.put(
                    key,
                    SettingsCatalog.find(key)
                            .map(setting -> setting.normalize(text.strip()))
                            .orElse(text.strip()));
        });
        return new Edit(normalized, context.user());
    }

    private static void check(String key, String text, ManagedBy managedBy) {
        if (!key.matches("[\\w.-]{1,200}")) {
            throw Reason.INVALID.because(
                    "SETTING_KEY", "A key must have 1 to 200 letters, digits, '.', '-' and '_'");
        }
        if (managedBy != ManagedBy.FORM) {
            throw new ManagementException(Reason.INVALID, managedBy.refusal(key));
        }
        if (text.length() > VALUE_CHARS_MAX) {
            throw Reason.INVALID.because(
                    "SETTING_LENGTH", "{0} has more than {1} characters", key, VALUE_CHARS_MAX);
        }
        // With a value, the node rejects an unknown key and suggests the nearest one.
        if (text.isBlank()
                && SettingsCatalog.find(key).isEmpty()
                && PluginSettings.ownerOf(key).isEmpty()) {
            throw Reason.INVALID.because("SETTING_UNKNOWN", "unknown setting '{0}'", key);
        }
    }

    private SettingsPlan plan(List<String> selected, Edit edit) {
        List<Difference> changes = new ArrayList<>();
        List<String> restart = new ArrayList<>();
        Set<Text> effects = new LinkedHashSet<>();
        for (String node : selected) {
            Outcome outcome = call(node, SettingsAgent.CHECK, edit);
            changes.addAll(outcome.changes());
            effects.addAll(outcome.effects());
            if (outcome.needsRestart()) {
                restart.add(node);
            }
        }
        SettingEffects rules = new SettingEffects(controller::view);

        for (Difference change : changes) {
            effects.addAll(rules.of(change));
            if (selected.size() < self.addresses().size()) {
                SettingEffects.ofSomeNodes(change.key()).ifPresent(effects::add);
            }
        }
        effects.addAll(limitChanges(changes).effects());
        return new SettingsPlan(changes, List.copyOf(effects), restart);
    }

    private LimitChanges limitChanges(List<Difference> changes) {
        LimitChanges limits = new LimitChanges(cluster);
        changes.forEach(each -> limits.add(each.key(), each.before(), each.after()));
        return limits;
    }

    private Outcome call(String node, NodeCall<Edit, Outcome> call, Edit edit) {
        if (!calls.isReachable(node)) {
            throw Reason.FAILED.because(
                    "SETTINGS_NODE_UNREACHABLE",
                    "Node {0} does not respond: start it, or select other nodes",
                    node);
        }
        try {
            return calls.call(node, call, edit);
        } catch (ManagementException e) {
            throw new ManagementException(
                    e.reason(),
                    Text.concat(
                            node,
                            ": ",
                            e.text().map(part -> part.replace("\n", "\n" + node + ": "))),
                    e);
        }
    }

    private List<String> select(List<String> nodes) {
        Set<String> known = self.addresses().keySet();
        for (String node : nodes) {
            if (!known.contains(node)) {
                throw Rejection.NO_NODE.exception(node);
            }
        }
        return (nodes.isEmpty() ? known : Set.copyOf(nodes)).stream().sorted().toList();
    }

    private List<Snapshot> snapshots(List<String> nodes) {
        return calls.callAll(nodes, SettingsAgent.READ, "")
                .map((_, snapshot) -> snapshot, NodeSettings::unknown);
    }

    private static Snapshot unknown(String node, ManagementException cause) {
        return new Snapshot(
                new NodeStatus(node, List.of(), cause.text(), Text.EMPTY),
                Map.of(),
                Map.of(),
                Set.of());
    }

    private Collection<GroupRecord> groups() {
        try {
            return controller.view().map(view -> view.state().groups().values()).orElse(List.of());
        } catch (ManagementException noLeader) {
            // The nodes' settings are needed most while the cluster is in trouble.
            return List.of();
        }
    }

    private Function<String, ManagedBy> policy() {
        SiteConfiguration site = sites.current();
        boolean isStandalone = self.isStandalone();
        return key -> ManagedBy.of(key, isStandalone, site.isPaired() || site.isWitness());
    }
}
