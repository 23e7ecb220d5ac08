package io.waystation.management.recovery.restore;

import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.StagedRestore;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.monitoring.alert.Installation;
import io.waystation.management.recovery.backup.repository.AvailableBackup;
import io.waystation.management.recovery.backup.repository.BackupCatalog;
import io.waystation.management.recovery.backup.repository.BackupChoice;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.transfer.ClusterState;
import io.waystation.management.recovery.transfer.SettingsBackup;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.LongStream;

/** Plans one restore. It changes nothing. Not thread-safe; blocks while it queries the nodes. */
final class RestorePlanner {
    /** The least distance between any position that a group is known to have used and its next. */
    private static final long OFFSET_GAP = 1L << 44;

    /**
     * The gap grows with the age of the backup, faster than a queue can. A second restore of a
     * backup therefore starts beyond the offsets of the first, even if that cluster was destroyed.
     */
    private static final long OFFSETS_PER_MS = 1L << 16;

    private static final int RAFT_MEMBERS_MIN = 3;

    private final RestoreParts node;
    private final BackupTarget target;
    private final AvailableBackup.Listing listing;
    private final BackupChoice choice;
    private final ClusterState former;
    private final RestoredSettings settings;
    private final boolean restoresAttachments;
    private final GroupReader.Reading current;
    private final Topology topology;
    private final Collection<NodeInfo> nodes;
    private final Map<String, NodeCondition> conditions = new TreeMap<>();
    private final List<Text> notes = new ArrayList<>();
    private final List<Text> obstacles = new ArrayList<>();

    /**
     * A planned restore.
     *
     * @param publicKeys the key of each node, by name
     * @param orders returns the order of the named node
     */
    record Plan(
            RestorePreview preview,
            Map<String, String> publicKeys,
            BiFunction<RestoreRecord, String, StagingOrder> orders) {}

    /**
     * Reads the backup and the state of the cluster.
     *
     * @throws ManagementException if no backup fits, or the controller has no leader
     */
    RestorePlanner(
            RestoreParts node,
            BackupTarget target,
            String backup,
            long untilMs,
            @Nullable Boolean keepsAccounts) {
        this.node = node;
        this.target = target;
        try (BackupCatalog catalog = node.catalog(target)) {
            listing = catalog.list();
            choice = BackupChoice.of(listing, backup, untilMs);
            catalog.requireLog(choice);
            BackupSettings saved = catalog.settings(choice.backup().id());
            former = ClusterState.in(saved);
            settings =
                    new RestoredSettings(
                            saved,
                            former,
                            keepsAccounts == null ? isOwnBackup() : keepsAccounts,
                            notes);
            restoresAttachments =
                    settings.restoresAttachments(catalog.hasAttachments(choice.backup().id()));
            if (restoresAttachments) {
                notePlugins(catalog);
            }
        } catch (WaystationException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        }
        node.shared().refresh();
        current = node.groups().read();
        ControllerView view = current.view();
        topology = view == null ? Topology.EMPTY : view.state().topology();
        nodes = node.isStandalone() ? List.of(node.topology().self()) : topology.nodes().values();
    }

    /** The CA identifies a cluster also on the new machines to which it was restored. */
    private boolean isOwnBackup() {
        try {
            return new StagedRestore(node.data()).isOwnCluster(former.clusterId())
                    || (!former.tls().isEmpty()
                            && node.transport()
                                    .tls()
                                    .admin()
                                    .modeAfterRestore(former.tls())
                                    .isEmpty());
        } catch (IOException e) {
            throw Rejection.FILE_UNREADABLE.exception(node.data(), e).causedBy(e);
        }
    }

    private void notePlugins(BackupCatalog catalog) {
        try (InputStream attachments = catalog.attachments(choice.backup().id())) {
            notes.addAll(node.attachments().preview(attachments));
        } catch (IOException e) {
            throw Reason.FAILED
                    .because(
                            "BACKUP_PLUGINS_UNREADABLE",
                            "Cannot read the plugins in {0}: {1}",
                            choice.backup().id(),
                            e)
                    .causedBy(e);
        }
    }

    Plan plan() {
        checkCluster();
        checkBackup();
        RestoredLayout layout = new RestoredLayout(nodes);
        List<RestorePreview.Group> groups = obstacles.isEmpty() ? place(layout) : List.of();
        Map<String, String> configuration = configuration(groups, layout);
        Map<String, String> values = settings.values(node.shared().current().values());
        String tls = settings.tls(node.transport().tls().admin());
        if (settings.refusesAllClients(values, node.transport().tls().admin())) {
            obstacles.add(
                    Text.of(
                            "RESTORE_CERTIFICATES_NEED_TLS",
                            "Client certificates would be required while TLS is disabled, so all"
                                    + " clients would be refused. Set the TLS mode to permissive"
                                    + " first"));
        }
        Map<String, Map<String, String>> files = new TreeMap<>();
        nodes.forEach(each -> files.put(each.id().value(), settings.files(each)));
        List<RestorePreview.Space> space =
                conditions.keySet().stream().map(name -> checkNode(name, groups)).toList();
        RestorePreview preview =
                new RestorePreview(
                        choice.backup().id(),
                        choice.backup().startedMs(),
                        choice.untilMs(),
                        choice.earliestMs(),
                        choice.latestMs(),
                        current.groups().stream().map(BrokerGroup::name).toList(),
                        groups,
                        space,
                        node.isStandalone() || groups.isEmpty()
                                ? List.of()
                                : layout.voters(former.voters()),
                        List.copyOf(notes),
                        List.copyOf(obstacles),
                        Installation.name(node.shared().current(), node.clusterName()));
        Map<String, String> keys = new TreeMap<>();
        conditions.forEach((name, condition) -> keys.put(name, condition.publicKey()));
        return new Plan(
                preview,
                keys,
                (restore, name) -> {
                    Map<String, String> imported = new TreeMap<>(values);
                    restore.toChange(RestoreStatus.Phase.RESTARTED, Text.EMPTY)
                            .forEach((key, value) ->
                                    imported.put(SettingsBackup.INSTALLED + key, value));
                    return new StagingOrder(
                            restore,
                            List.copyOf(keys.keySet()),
                            target,
                            preview,
                            deletedGroups(),
                            jmsHome(),
                            promotionMin(),
                            new BackupSettings(imported, configuration, ""),
                            tls,
                            files.getOrDefault(name, Map.of()),
                            restoresAttachments);
                });
    }

    private void checkCluster() {
        if (node.isPaired()) {
            obstacles.add(RestoreAgent.PAIRED);
        }
        node.operations().conflicts(OperationType.RESTORE, "").forEach(obstacles::add);
        if (nodes.stream().noneMatch(NodeInfo::isBroker)) {
            obstacles.add(Text.of("RESTORE_NO_BROKER", "No node has the broker role"));
        }
        Set<String> names = new TreeSet<>(node.nodes());
        nodes.forEach(each -> names.add(each.id().value()));
        for (String name : names) {
            if (!node.calls().isReachable(name)
                    || nodes.stream().noneMatch(each -> each.id().value().equals(name))) {
                obstacles.add(
                        Text.of(
                                "RESTORE_NODE_UNREACHABLE",
                                "Node {0} is unreachable. Start it, or decommission it",
                                name));
                continue;
            }
            NodeCondition condition =
                    node.calls()
                            .call(
                                    name,
                                    RestoreAgent.EXAMINE,
                                    new RestoreAgent.Subject(
                                            target.inBucket() ? "" : target.location()));
            conditions.put(name, condition);
            obstacles.addAll(condition.obstacles());
        }
    }

    private void checkBackup() {
        List<String> groups = groupNames();
        notes.addAll(choice.backup().warnings());
        if (!AvailableBackup.isNodeBackup(choice.backup().id())) {
            notes.add(
                    Text.of(
                            "RESTORE_NEW_CLUSTER_ID",
                            "The cluster gets a new id, so the existing backups stay until you"
                                    + " delete them under Other backups"));
        }
        Set<String> missing = settings.groups();
        groups.forEach(missing::remove);
        if (AvailableBackup.isNodeBackup(choice.backup().id())
                && !missing.isEmpty()
                && !node.isStandalone()) {
            obstacles.add(
                    Text.of(
                            "RESTORE_NODE_BACKUP_INCOMPLETE",
                            "This node backup lacks the groups {0}. Use a cluster backup, or"
                                    + " 'waystation backup restore --with'",
                            String.join(", ", missing)));
        } else if (!missing.isEmpty()) {
            notes.add(
                    Text.of(
                            "RESTORE_GROUPS_DROPPED",
                            "The backup lacks the groups {0}, so they do not exist afterwards",
                            String.join(", ", missing)));
        }
        NodeCondition own = conditions.get(node.self());
        if (groups.isEmpty()) {
            obstacles.add(
                    Text.of("BACKUP_EMPTY", "The backup has no broker group; use another backup"));
        } else if (node.isStandalone() && own != null && !own.listedGroups().equals(groups)) {
            obstacles.add(
                    Text.of(
                            "RESTORE_STANDALONE",
                            "The backup has the groups {0}, but this standalone node serves {1}."
                                + " Create a cluster in the setup wizard first; one node is enough",
                            String.join(", ", groups),
                            own.listedGroups().getFirst()));
        }
        notes.addAll(choice.gaps());
        if (choice.untilMs() == 0) {
            notes.addAll(choice.notes());
            return;
        }
        for (String group : groups) {
            if (choice.base(group).isEmpty()) {
                notes.add(
                        Text.of(
                                "RESTORE_NO_EARLIER_BACKUP",
                                "Group {0} has no backup from before that time. The restore fails,"
                                    + " and changes nothing, if retention has deleted the start of"
                                    + " its log",
                                group));
            }
        }
        choice.series().stream()
                .filter(each -> each.coveredMs() < choice.untilMs())
                .limit(1)
                .flatMap(each -> each.groups().stream())
                .filter(copy -> !groups.contains(copy.name()))
                .forEach(copy ->
                        notes.add(
                                Text.of(
                                        "RESTORE_GROUP_DELETED",
                                        "Group {0} was deleted before the later backup, and"
                                                + " is not restored",
                                        copy.name())));
    }

    private List<String> groupNames() {
        return choice.backup().groups().stream().map(AvailableBackup.Copy::name).toList();
    }

    private List<RestorePreview.Group> place(RestoredLayout layout) {
        // Reserve the former ports first, so that a group that has to move takes none of them.
        Map<String, Integer> offsets = new HashMap<>();
        for (String name : groupNames()) {
            former.group(name)
                    .map(ClusterState.Group::portOffset)
                    .or(() ->
                            Optional.ofNullable(topology.groups().get(new GroupName(name)))
                                    .map(GroupDefinition::portOffset))
                    .filter(layout::reserve)
                    .ifPresent(offset -> offsets.put(name, offset));
        }
        List<RestorePreview.Group> groups = new ArrayList<>();
        for (AvailableBackup.Copy copy : choice.backup().groups()) {
            List<String> members = layout.members(settings.members(copy.name()));
            Optional<AvailableBackup> base = choice.base(copy.name());
            groups.add(
                    new RestorePreview.Group(
                            copy.name(),
                            strategy(copy, members),
                            members,
                            node.isStandalone()
                                    ? 0
                                    : offsets.computeIfAbsent(copy.name(), layout::reserveAny),
                            choice.bytes(copy),
                            base.map(AvailableBackup::id).orElse(""),
                            nextPosition(copy)));
        }
        return groups;
    }

    private String strategy(AvailableBackup.Copy copy, List<String> members) {
        boolean hasShrunk =
                members.size() < Math.min(RAFT_MEMBERS_MIN, settings.members(copy.name()).size());
        String strategy = copy.strategy();
        if (node.isStandalone()) {
            strategy = "single";
        } else if (strategy.equals("single") || (strategy.equals("raft") && hasShrunk)) {
            strategy = "sync";
        }
        if (!strategy.equals(copy.strategy())) {
            notes.add(
                    Text.of(
                            "RESTORE_STRATEGY_CHANGES",
                            "Group {0} changes from strategy {1} to {2}",
                            copy.name(),
                            copy.strategy(),
                            strategy));
        }
        return strategy;
    }

    private long nextPosition(AvailableBackup.Copy copy) {
        long ageMs = Math.max(0, System.currentTimeMillis() - copy.timeMs());
        LongStream backedUp =
                listing.backups().stream()
                        .flatMap(each -> each.group(copy.name()).stream())
                        .mapToLong(AvailableBackup.Copy::position);
        LongStream inUse =
                current.groups().stream()
                        .filter(group -> group.name().equals(copy.name()))
                        .flatMap(group -> group.replicas().stream())
                        .mapToLong(Replica::appended);
        return OFFSET_GAP
                + LongStream.concat(backedUp, inUse)
                        .reduce(copy.position() + ageMs * OFFSETS_PER_MS, Math::max);
    }

    /** Name servers and clients ignore a route whose term is lower than one that they know. */
    private int promotionMin() {
        return 1
                + current.groups().stream()
                        .map(BrokerGroup::term)
                        .filter(term -> !term.isEmpty())
                        .mapToInt(term -> Integer.parseInt(term.substring(0, term.indexOf('.'))))
                        .max()
                        .orElse(0);
    }

    private Map<String, String> configuration(
            List<RestorePreview.Group> groups, RestoredLayout layout) {
        Map<String, String> configuration = new TreeMap<>(settings.zones());
        for (RestorePreview.Group group : groups) {
            List<Map<String, String>> defaults =
                    group.members().stream().map(name -> condition(name).groupDefaults()).toList();
            if (node.isStandalone()) {
                settings.compareRetention(group.name(), defaults.getFirst());
            } else {
                configuration.putAll(
                        settings.options(
                                group,
                                defaults,
                                layout.zones(group.members()),
                                node.shared().features()));
            }
        }
        return configuration;
    }

    private NodeCondition condition(String name) {
        return Objects.requireNonNull(conditions.get(name));
    }

    private RestorePreview.Space checkNode(String name, List<RestorePreview.Group> groups) {
        NodeCondition condition = condition(name);
        List<RestorePreview.Group> hosted =
                groups.stream().filter(group -> group.members().contains(name)).toList();
        LongSummaryStatistics bytes =
                hosted.stream().mapToLong(RestorePreview.Group::bytes).summaryStatistics();
        // One group at a time is downloaded next to its store, or has its log replayed.
        long needed = hosted.isEmpty() ? 0 : bytes.getSum() + bytes.getMax();
        if (needed > condition.freeBytes()) {
            obstacles.add(
                    Text.of(
                            "RESTORE_DISK_SPACE",
                            "Node {0} needs {1} MiB of free disk space, but has {2} MiB. Remove"
                                    + " quarantine entries, or enlarge the disk",
                            name,
                            Math.ceilDiv(needed, 1 << 20),
                            condition.freeBytes() >> 20));
        }
        if (!hosted.isEmpty() && !condition.seesDirectory()) {
            obstacles.add(
                    Text.of(
                            "RESTORE_NOT_MOUNTED",
                            "Node {0} cannot read {1}; mount it there",
                            name,
                            target.location()));
        }
        hosted.stream()
                .filter(group ->
                        !node.isStandalone() && !condition.strategies().contains(group.strategy()))
                .forEach(group ->
                        obstacles.add(
                                Text.of(
                                        "RESTORE_STRATEGY_MISSING",
                                        "Node {0} cannot run strategy {1} for group {2}."
                                                + " Install its plugin; raft also needs"
                                                + " store.flush=sync",
                                        name,
                                        group.strategy(),
                                        group.name())));
        return new RestorePreview.Space(name, needed, condition.freeBytes());
    }

    /**
     * Returns the names to retire, so that no settings file creates a group beside the restored.
     */
    private List<String> deletedGroups() {
        Set<String> names = new TreeSet<>(former.deletedGroups());
        conditions.values().forEach(condition -> names.addAll(condition.listedGroups()));
        groupNames().forEach(names::remove);
        return List.copyOf(names);
    }

    private String jmsHome() {
        return groupNames().contains(former.jmsHome()) ? former.jmsHome() : groupNames().getFirst();
    }
}
