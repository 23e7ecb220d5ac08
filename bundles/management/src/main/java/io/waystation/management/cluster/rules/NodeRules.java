package io.waystation.management.cluster.rules;

import io.waystation.controller.Configuration;
import io.waystation.controller.admin.MetadataSource;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.conversion.HomeOrigin;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.security.acl.NodeAccess;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Proposes data settings to this node's brokers, and reports a settings file that disagrees with
 * the values in force. Runs on every node, with or without a console. Thread-safe.
 */
@Component(
        service = {DataSettings.class, NodeRules.class, NodeAlarmSource.class},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeRules implements DataSettings, NodeAlarmSource {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRules.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final FileChanges.Start start;
    private final SiteConfigurations sites;
    private final FileChanges file;
    private final boolean predatesPolicies;
    private final RulesExchange exchange;
    private final MetadataSource.Subscription subscription;
    private final BackgroundExecutor executor =
            new BackgroundExecutor(
                    "data-settings",
                    2,
                    (_, e) -> LOG.error("Failed to exchange the data settings", e));
    private volatile Configuration document = new Configuration(Map.of(), List.of());
    private volatile Map<String, String> inForce = Map.of();
    private volatile RulesReport own;

    /**
     * Null until the broker has started, so that the node does not report that it has no groups.
     */
    private volatile @Nullable Supplier<Map<GroupName, ReplicaSettings>> replicas;

    /** The node settings that this component reads. */
    public @interface Settings {
        String data_folder();

        String[] cluster_nodes();

        String[] node_roles();
    }

    @Activate
    public NodeRules(
            Settings settings,
            BundleContext context,
            @Reference NodeTransport transport,
            @Reference SiteConfigurations sites,
            @Reference NodeAccess access) {
        this.sites = sites;
        predatesPolicies = HomeOrigin.predatesPolicies(transport.features());
        Map<String, String> values = new LocalSettings(context).explicit();
        values.keySet().retainAll(DataKeys.DEFAULTS.keySet());
        start =
                new FileChanges.Start(
                        transport.self().value(), values, settings.cluster_nodes().length);
        file =
                new FileChanges(
                        Path.of(settings.data_folder()).resolveSibling("etc/waystation.baseline"),
                        start,
                        sites.current(),
                        InstantSource.system());
        file.edits().forEach(edit -> access.clientAudit().addFileEdit(start.node(), edit));
        own = report(Map.of());
        replicas = List.of(settings.node_roles()).contains("broker") ? null : Map::of;
        exchange = new RulesExchange(transport);
        subscription =
                new Controller(context)
                        .subscribe(
                                "the retention options",
                                snapshot -> document = snapshot.configuration());
        executor.repeat(INTERVAL, INTERVAL, this::refresh);
    }

    @Override
    public Seed seed(GroupName group, List<NodeId> members, boolean isNew) {
        boolean knowsOtherSite = !sites.current().links(group) || otherSite().complete();
        boolean knowsRunningPeers = exchange.knowsRunningPeers();
        GroupProposal proposal =
                isNew ? proposalForNewGroup(group, members) : proposal(group, otherSite());
        boolean knowsSite = proposal.site().complete();
        Map<String, DataSetting> values = proposal.seed(isNew);
        if (isNew) {
            values.putAll(proposal.firstPolicies(predatesPolicies));
        }
        return new Seed(
                values, isNew ? knowsSite || knowsRunningPeers : knowsSite && knowsOtherSite);
    }

    @Override
    public Map<String, DataSetting> changes(GroupName group) {
        Map<String, DataSetting> changes = proposal(group, otherSite()).changes();
        changes.putAll(OptionChanges.of(document, group));
        return changes;
    }

    /** Adds the members whose periodic report does not list the group yet. */
    private GroupProposal proposalForNewGroup(GroupName group, List<NodeId> members) {
        GroupProposal reported = proposal(group, SiteRules.UNKNOWN);
        SiteRules site = reported.site();
        return new GroupProposal(
                Stream.concat(reported.hosts().stream(), site.reportsOf(members)).toList(), site);
    }

    private GroupProposal proposal(GroupName group, SiteRules other) {
        SiteRules site = exchange.site(own);
        // This node's report may not list a replica that is just being opened.
        Stream<RulesReport> here = Stream.concat(Stream.of(own), site.hosting(group.value()));
        return new GroupProposal(Stream.concat(here, other.hosting(group.value())).toList(), site);
    }

    private SiteRules otherSite() {
        SiteRules other = exchange.otherSite();
        return other.pairing().equals(SiteRules.pairingOf(sites.current()))
                ? other
                : SiteRules.UNKNOWN;
    }

    @Override
    public boolean hasGroupOptions() {
        return !start.isStandalone();
    }

    @Override
    public void observe(Supplier<Map<GroupName, ReplicaSettings>> hosted) {
        replicas = hosted;
        executor.execute(this::refresh);
    }

    @Override
    public String valueInForce(String key) {
        String value = inForce.get(key);
        return value == null ? start.value(key) : value;
    }

    /**
     * Returns the data settings in force on this node's replicas: the most recent, if they differ.
     */
    public Map<String, String> inForceHere() {
        Map<String, DataSetting> latest = new TreeMap<>();
        hosted().values()
                .forEach(replica ->
                        replica.inForce()
                                .forEach((key, setting) ->
                                        latest.merge(
                                                key,
                                                setting,
                                                BinaryOperator.maxBy(DataKeys.precedence(key)))));
        return DataKeys.DEFAULTS.keySet().stream()
                .collect(
                        Collectors.toMap(
                                key -> key,
                                key ->
                                        latest.containsKey(key)
                                                ? latest.get(key).value()
                                                : valueInForce(key)));
    }

    /** Returns the data settings and options in force in each group that has a running replica. */
    public Map<String, Map<String, DataSetting>> groups() {
        Map<String, Map<String, DataSetting>> groups = new TreeMap<>();
        exchange.site(report(hosted())).nodes().stream()
                .filter(node -> exchange.isRunning(node.node()))
                .forEach(node -> node.addGroupsTo(groups));
        return groups;
    }

    /** Returns whether the logs of all of this site's groups hold their data settings. */
    public boolean areStored() {
        List<RulesReport> nodes = exchange.site(report(hosted())).nodes();
        Set<String> stored =
                nodes.stream().flatMap(node -> node.stored().stream()).collect(Collectors.toSet());
        return !stored.isEmpty()
                && nodes.stream().allMatch(node -> stored.containsAll(node.groups().keySet()));
    }

    /** Records that an operator has saved data settings in this node's file. Blocks. */
    public void request(Map<String, String> values, String user) {
        file.request(values, user);
    }

    /** Returns this site's reports for the other site. */
    public SiteRules forOtherSite() {
        SiteConfiguration configuration = sites.current();
        SiteRules site = exchange.site(own);
        String pairing = SiteRules.pairingOf(configuration);
        List<RulesReport> current =
                site.nodes().stream()
                        .filter(node -> node.pairing().equals(pairing))
                        .map(node -> node.forOtherSite(configuration))
                        .toList();
        return new SiteRules(
                pairing, current, site.complete() && current.size() == site.nodes().size());
    }

    /** Accepts the other site's result of {@link #forOtherSite}. */
    public void fromOtherSite(SiteRules rules) {
        exchange.receiveOtherSite(rules);
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms = new ArrayList<>();
        Set<String> pending = file.pending().keySet();
        Collection<ReplicaSettings> hosted = hosted().values();
        start.values()
                .forEach((key, value) ->
                        hosted.stream()
                                .flatMap(replica -> Stream.ofNullable(replica.stored().get(key)))
                                .filter(stored ->
                                        !stored.value().equals(value)
                                                && !pending.contains(key)
                                                && !file.isRequested(key))
                                .findFirst()
                                .ifPresent(stored -> alarms.add(ignored(key, value, stored))));
        return alarms;
    }

    private static ReplicaAlarm ignored(String key, String value, DataSetting stored) {
        return new ReplicaAlarm(
                "SETTING_IGNORED",
                key,
                0,
                "The settings file has %s=%s, but %s is in force (%s). Save the value that you want under Settings > Nodes, or with 'waystation settings set'."
                        .formatted(key, value, stored.value(), stored.origin()));
    }

    private Map<GroupName, ReplicaSettings> hosted() {
        Supplier<Map<GroupName, ReplicaSettings>> source = replicas;
        return source == null ? Map.of() : source.get();
    }

    private void refresh() {
        if (replicas == null) {
            return;
        }
        Map<GroupName, ReplicaSettings> hosted = hosted();
        SiteConfiguration configuration = sites.current();
        file.update(
                configuration,
                exchange.site(own).lastVersion(),
                (key, change) ->
                        hosted.values().stream()
                                .allMatch(replica ->
                                        replica.stored()
                                                        .getOrDefault(key, DataKeys.unset(key))
                                                        .version()
                                                >= change.version()));
        own = RulesReport.of(start, SiteRules.pairingOf(configuration), file.pending(), hosted);
        exchange.publish(own);
        inForce = exchange.site(own).latestValues();
    }

    private RulesReport report(Map<GroupName, ReplicaSettings> hosted) {
        return RulesReport.of(start, "", file.pending(), hosted);
    }

    @Deactivate
    public void close() {
        subscription.close();
        executor.close();
        exchange.close();
    }
}
