package io.waystation.management.backup;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.auth.Session;
import io.waystation.management.cluster.Nodes;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.store.StoredBackup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Backups of the broker groups of this node, for one operator. Any thread. */
public final class Backups {

    public static final Action SEE_BACKUPS = Action.of("SEE_BACKUPS", Role.VIEWER);
    public static final Action CREATE_BACKUP = Action.of("CREATE_BACKUP", Role.OPERATOR);
    public static final Action CHECK_BACKUP = Action.of("CHECK_BACKUP", Role.OPERATOR);
    public static final Action RESTORE_BACKUP =
            Action.of("RESTORE_BACKUP", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);

    /** Instead of a group's name. */
    public static final String ALL = "all";

    /** The strategy of a standalone node. */
    public static final String STRATEGY = "single";

    private final ActionContext context;
    private final Session session;
    private final BackupRuns runs;
    private final Nodes.Self self;
    private final Path data;

    /**
     * @param data of this node
     */
    public Backups(
            ActionContext context, Session session, BackupRuns runs, Nodes.Self self, Path data) {
        this.context = context;
        this.session = session;
        this.runs = runs;
        this.self = self;
        this.data = data;
    }

    /** Returns the latest 500 runs on this node, oldest first. */
    public List<BackupRun> list() {
        return context.read(SEE_BACKUPS, runs::list);
    }

    /**
     * Begins to back up a group, or {@link #ALL}, while it is written: it goes on by itself, {@link
     * #list} tells how far it is. Each group gets a folder of its name.
     *
     * @param folder absolute, on this node; empty, or not there yet
     * @param base an earlier backup of this node with which unchanged files are shared; empty for a
     *     full backup
     * @throws ManagementException INVALID when it cannot be made, NOT_FOUND when there is no such
     *     group on this node, CONFLICT while another is under way
     */
    public List<BackupRun> create(String group, String folder, String base) {
        return context.apply(
                CREATE_BACKUP,
                new Change(group, "", folder),
                () ->
                        runs.begin(
                                groups(group),
                                absolute(folder),
                                base.isEmpty() ? null : existing(base),
                                requester()));
    }

    private BackupRuns.Requester requester() {
        return new BackupRuns.Requester(session.who(), session.from());
    }

    /** Returns the directory that holds the groups of a backup. */
    private Path existing(String base) {
        return found(base).getFirst().folder().resolve("..").normalize();
    }

    private static Path absolute(String folder) {
        Path path = Path.of(folder);
        if (!path.isAbsolute()) {
            throw new ManagementException(
                    Reason.INVALID, "The directory must be an absolute path: " + folder);
        }
        return path.normalize();
    }

    /**
     * Begins to read all that a folder holds of backups, file by file and message by message: it
     * goes on by itself, {@link #list} tells how far it is.
     *
     * @param folder absolute, on this node: what {@link #create} was given, or a folder in it
     * @throws ManagementException INVALID when there is no backup, CONFLICT while another is under
     *     way
     */
    public List<BackupRun> check(String folder) {
        return context.apply(
                CHECK_BACKUP,
                new Change(folder, "", ""),
                () -> runs.check(found(folder), requester()));
    }

    private List<StoredBackup> found(String folder) {
        try {
            return runs.archive().in(absolute(folder));
        } catch (WaystationException e) {
            throw new ManagementException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * What a restore of a backup would do to this node.
     *
     * @param folder as for {@link #check}
     * @throws ManagementException INVALID when there is no backup
     */
    public RestorePlan previewRestore(String folder) {
        return context.preview(RESTORE_BACKUP, () -> plan(folder));
    }

    private RestorePlan plan(String folder) {
        Map<String, String> strategies = new TreeMap<>();
        runs.service().strategies().forEach((name, how) -> strategies.put(name.value(), how));
        List<StoredBackup> backups = found(folder);
        StoredBackup chosen =
                backups.stream()
                        .filter(each -> strategies.containsKey(each.origin().group().value()))
                        .findFirst()
                        .orElse(backups.getFirst());
        String group = chosen.origin().group().value();
        return RestorePlan.of(
                chosen, strategies, self.isAlone(), bytes(data.resolve("groups").resolve(group)));
    }

    private static long bytes(Path folder) {
        if (!Files.exists(folder)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.mapToLong(file -> file.toFile().isFile() ? file.toFile().length() : 0)
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            throw new ManagementException(Reason.FAILED, folder + " cannot be read: " + e, e);
        }
    }

    /**
     * Has the next start of this node make a backup the data of its group. What came after the
     * backup is gone then; {@link #list} tells afterwards whether it has worked.
     *
     * @param confirmation the name of the group, which the operator has typed
     * @throws ManagementException INVALID with the obstacle
     */
    public void restore(String folder, String confirmation) {
        context.change(
                RESTORE_BACKUP,
                new Change(confirmation, "", folder),
                () -> {
                    RestorePlan planned = plan(folder);
                    if (!planned.obstacle().isEmpty()) {
                        throw new ManagementException(Reason.INVALID, planned.obstacle());
                    }
                    if (!planned.group().equals(confirmation)) {
                        throw new ManagementException(
                                Reason.INVALID, "Type %s to confirm it".formatted(planned.group()));
                    }
                    new RestoreOrder(
                                    planned.group(),
                                    planned.folder(),
                                    planned.position(),
                                    session.who(),
                                    session.from())
                            .give(data);
                });
    }

    private List<GroupName> groups(String wanted) {
        Map<GroupName, String> strategies = runs.service().strategies();
        List<GroupName> chosen =
                strategies.keySet().stream()
                        .filter(name -> wanted.equals(ALL) || wanted.equals(name.value()))
                        .toList();
        if (chosen.isEmpty()) {
            throw new ManagementException(
                    Reason.NOT_FOUND, "This node has no replica of group " + wanted);
        }
        return chosen;
    }
}
