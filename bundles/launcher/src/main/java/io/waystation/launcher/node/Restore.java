package io.waystation.launcher.node;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupAttachments;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.BackupSource;
import io.waystation.internal.store.RestoredGroup;
import io.waystation.internal.store.StagedRestore;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.RestorePoint;
import io.waystation.store.lmdb.env.Directories;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Restores backups into the data directory of a stopped node. A rejected restore throws {@link
 * StartException}.
 *
 * @param unlisted the groups to restore that {@code broker.groups} does not name
 */
public record Restore(Home home, Settings settings, List<RestoredGroup> unlisted) {
    private static final String MEMBERS = ".members";

    private static final List<String> CLUSTER_DATA =
            List.of(
                    "groups",
                    "controller",
                    "topology",
                    "cluster.properties",
                    "cluster-nodes",
                    "initial-voters",
                    "restore-staged");

    /**
     * The verified backup of a group.
     *
     * @param messages the number of messages in the whole backup
     */
    public record Verified(RestorePoint point, long messages) {}

    public Restore(Home home, Settings settings) {
        this(home, settings, List.of());
    }

    /**
     * Returns a copy of this restore that also covers the broker groups that were created at run
     * time, and are therefore not in {@code broker.groups}. Such a group keeps its member nodes if
     * all of them belong to the cluster. Otherwise it gets the members of the first configured
     * group. All nodes compute the same result.
     *
     * @param configuration the cluster configuration document from the backup; may be empty
     */
    public Restore including(List<BackupOrigin> backups, Map<String, String> configuration) {
        String[] listed = (String[]) settings.value("broker.groups");
        if (!isClustered() || listed.length == 0) {
            return this;
        }
        List<NodeId> nodes =
                Stream.of((String[]) settings.value("cluster.nodes"))
                        .map(node -> new NodeId(node.split("@", 2)[0]))
                        .toList();
        String fallback = listed[0].split("@", 2)[1];
        List<RestoredGroup> found = new ArrayList<>();
        for (BackupOrigin backup : backups) {
            if (!configuredGroups().containsKey(group(backup))) {
                List<NodeId> members =
                        nodes(
                                configuration.getOrDefault(
                                        "group." + group(backup) + MEMBERS, fallback));
                String strategy = backup.strategy();
                found.add(
                        new RestoredGroup(
                                backup.group(),
                                strategy.equals("single")
                                        ? settings.text("broker.strategy")
                                        : strategy,
                                nodes.containsAll(members) ? members : nodes(fallback)));
            }
        }
        return new Restore(home, settings, List.copyOf(found));
    }

    private static List<NodeId> nodes(String members) {
        return Stream.of(members.split("\\+", -1)).map(NodeId::new).toList();
    }

    /** Returns whether the node belongs to a cluster. */
    public boolean isClustered() {
        return ((String[]) settings.value("cluster.nodes")).length > 0;
    }

    /** Returns whether the node has never run. */
    public boolean isNewNode() {
        return Files.notExists(home.container()) && Files.notExists(home.groups());
    }

    /**
     * Returns the backups of the broker groups that have a replica on this node. It first checks
     * that the backups and the node's settings name the same groups.
     */
    public List<BackupOrigin> select(List<BackupOrigin> backups) {
        Map<String, Boolean> groups = configuredGroups();
        Set<String> found = new TreeSet<>();
        for (BackupOrigin backup : backups) {
            String group = group(backup);
            if (!found.add(group)) {
                throw new StartException(
                        "There are two backups of group " + group + ": name only one");
            }
            if (!groups.containsKey(group)) {
                throw new StartException(
                        "The node of %s has the groups %s, and the backup is of %s: set %s there"
                                .formatted(
                                        home.root(),
                                        groups.keySet(),
                                        group,
                                        isClustered() ? "broker.groups" : "broker.group"));
            }
        }
        Set<String> missing = new TreeSet<>(groups.keySet());
        missing.addAll(storedGroups());
        missing.removeAll(found);
        if (isClustered() && !missing.isEmpty()) {
            throw new StartException(
                    "A cluster is restored as a whole, but there is no backup of %s. Name its backup with --with. To give the group up, remove it from broker.groups and run 'waystation node reset --yes' first"
                            .formatted(missing));
        }
        return backups.stream()
                .filter(backup -> groups.getOrDefault(backup.group().value(), false))
                .toList();
    }

    /**
     * Returns a map with an entry for each broker group to restore. The value is true if this node
     * has a replica of the group.
     */
    private Map<String, Boolean> configuredGroups() {
        Map<String, Boolean> groups = new TreeMap<>();
        for (String entry : (String[]) settings.value("broker.groups")) {
            String[] parts = entry.split("@", 2);
            groups.put(
                    parts[0],
                    List.of(parts[1].split("\\+", -1)).contains(settings.text("node.id")));
        }
        unlisted.forEach(group ->
                groups.put(
                        group.name().value(),
                        group.members().contains(new NodeId(settings.text("node.id")))));
        return groups.isEmpty() ? Map.of(settings.text("broker.group"), true) : groups;
    }

    /**
     * Returns the names of the broker groups that have a data directory. Directories with a dot in
     * their name are skipped, because they hold other data, such as a removed replica.
     */
    private List<String> storedGroups() {
        return Directories.list(home.groups()).stream()
                .filter(Files::isDirectory)
                .map(path -> path.getFileName().toString())
                .filter(name -> !name.contains("."))
                .toList();
    }

    private static String group(BackupOrigin backup) {
        return backup.group().value();
    }

    /** Returns the directory into which a group is restored. */
    public Path target(BackupOrigin backup) {
        return home.groups().resolve(group(backup));
    }

    /** Returns the paths that a restore would replace. */
    public List<Path> replaced(List<BackupOrigin> backups) {
        return isClustered()
                ? CLUSTER_DATA.stream().map(home.data()::resolve).filter(Files::exists).toList()
                : backups.stream()
                        .map(this::target)
                        .filter(store -> !Directories.list(store).isEmpty())
                        .toList();
    }

    /**
     * Returns the entries of a backup's configuration document that apply to this node's cluster.
     */
    public Map<String, String> applicable(Map<String, String> configuration) {
        Set<String> groups = configuredGroups().keySet();
        Map<String, String> kept = new TreeMap<>(configuration);
        kept.keySet()
                .removeIf(key ->
                        !isClustered()
                                || (key.startsWith("group.")
                                        && !groups.contains(key.split("\\.", 3)[1])));
        return kept;
    }

    /**
     * Fetches and verifies the backup of a group.
     *
     * @param until a point in time, or null for the end of the backup
     * @param scratch an absent directory, which the caller deletes
     */
    public static Verified verify(
            BackupSource source, GroupName group, @Nullable Instant until, Path scratch) {
        Backup backup = Backup.in(source.fetch(group, scratch.resolve("backup"))).getFirst();
        long messages = backup.verify();
        if (until == null) {
            return new Verified(RestorePoint.endOf(backup), messages);
        }
        // An empty base has no record from which the later backup could continue.
        Optional<Backup> base =
                source.fetchBase(group, scratch.resolve("base"))
                        .map(directory -> Backup.in(directory).getFirst())
                        .filter(each -> each.position() > 0);
        base.ifPresent(Backup::verify);
        return new Verified(RestorePoint.at(until, backup, base.orElse(null)), messages);
    }

    /**
     * Returns how far beyond the backup new offsets start. An earlier restore or a site failover
     * may have used the default gap already, and a running consumer would then skip new messages.
     * The nodes of a cluster must all use the same gap, so they cannot widen it on their own.
     *
     * @param requested the operator's gap, if any; one below the default is not checked
     */
    public long offsetGap(RestorePoint point, @Nullable Long requested) {
        String group = group(point.backup().origin());
        List<Path> stores =
                Directories.list(home.groups()).stream()
                        .filter(store -> (store.getFileName() + ".").startsWith(group + "."))
                        .toList();
        long needed = point.gapBeyond(stores);
        boolean isAlone = ((String[]) settings.value("cluster.nodes")).length <= 1;
        long gap =
                Objects.requireNonNullElse(requested, isAlone ? needed : RestorePoint.OFFSET_GAP);
        if (gap >= RestorePoint.OFFSET_GAP && gap < needed) {
            throw new StartException(
                    "Group %s has been restored or failed over since the backup, so its offsets would be reused. Nothing was changed. Add --offset-gap %d, and use it on all nodes, also on those that you have restored already"
                            .formatted(group, needed));
        }
        return gap;
    }

    /** Completes an earlier restore that was decided, as the next start would. */
    public void completeEarlier() throws IOException {
        new RestoreSwitch(home).runIfDecided();
    }

    /**
     * Stages this node's groups, and installs them with the {@link RestoreSwitch}. A failure before
     * the switch changes nothing.
     *
     * @param offsetGap see {@link #offsetGap}
     * @param saved the users and settings to import at the next start; null keeps the current ones
     */
    public List<Verified> run(
            BackupSource source,
            @Nullable Instant until,
            @Nullable Long offsetGap,
            @Nullable BackupSettings saved)
            throws IOException {
        RestoreSwitch installer = new RestoreSwitch(home);
        StagedRestore draft = installer.draft();
        Path scratch = draft.data().resolve("download");
        List<Verified> groups = new ArrayList<>();
        try {
            Directories.create(draft.content().resolve("groups"));
            for (BackupOrigin backup : select(source.groups())) {
                groups.add(verify(source, backup.group(), until, scratch));
                RestorePoint point = groups.getLast().point();
                point.restoreTo(
                        draft.content().resolve("groups").resolve(group(backup)),
                        offsetGap(point, offsetGap));
                Directories.delete(scratch);
            }
            stageState(draft.content(), saved);
            if (saved != null) {
                source.fetchAttachments(draft.content().resolve(BackupAttachments.PENDING));
            }
            installer.decideDraft(isClustered());
        } finally {
            Directories.delete(draft.data());
        }
        installer.runIfDecided();
        return groups;
    }

    /** Records a restore that an operator has run from the command line. */
    public void audit(BackupSource source) throws IOException {
        OfflineAudit.append(home, "RESTORE_DECIDED", source.id(), "offline");
    }

    private void stageState(Path content, @Nullable BackupSettings saved) throws IOException {
        if (isClustered() || isNewNode()) {
            // Otherwise the node would take the data for that of an upgrade that is not finalized.
            DurableFiles.replace(content.resolve(StagedRestore.NEW_NODE), "");
        }
        RestoredGroup.write(content.resolve(RestoredGroup.PENDING), unlisted);
        if (saved != null) {
            Map<String, String> configuration = applicable(saved.configuration());
            configuration.keySet().removeIf(key -> key.endsWith(MEMBERS));
            new BackupSettings(saved.values(), configuration, "")
                    .write(content.resolve(BackupSettings.PENDING), "");
            stageTls(content.resolve(StagedRestore.TLS), saved);
        }
    }

    private static void stageTls(Path file, BackupSettings saved) throws IOException {
        String state = new ObjectMapper().readTree(saved.cluster()).path("tls").asText();
        if (!state.isEmpty()) {
            DurableFiles.replace(
                    file,
                    state.getBytes(StandardCharsets.UTF_8),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
    }
}
