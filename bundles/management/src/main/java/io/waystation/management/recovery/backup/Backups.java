package io.waystation.management.recovery.backup;

import io.waystation.internal.store.StoredBackup;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.auth.Session;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.state.SecretFile;
import io.waystation.spi.GroupName;
import io.waystation.spi.settings.SettingText;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Backs up and restores this node's broker groups on behalf of one operator. Thread-safe. */
public final class Backups {

    public static final Action SEE_BACKUPS = Action.of("SEE_BACKUPS", Role.VIEWER);
    public static final Action CREATE_BACKUP = Action.of("CREATE_BACKUP", Role.OPERATOR);
    public static final Action CHECK_BACKUP = Action.of("CHECK_BACKUP", Role.OPERATOR);
    public static final Action RESTORE_BACKUP =
            Action.of("RESTORE_BACKUP", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);

    /** The group name that selects all groups. */
    public static final String ALL = "all";

    /** The name of the replication strategy that a standalone node uses. */
    public static final String STRATEGY = "single";

    private static final String RESTORE_REQUEST =
            "folder = %s%nbackup = %s%ngroup = %s%nposition = %s%nwho = %s%nfrom = %s%n";

    private final ActionContext context;
    private final Session session;
    private final BackupRuns runs;
    private final LocalNode self;
    private final Path data;

    public Backups(ActionContext context, Session session, BackupRuns runs, LocalNode self) {
        this.context = context;
        this.session = session;
        this.runs = runs;
        this.self = self;
        this.data = self.data();
    }

    /** Returns the latest 500 backup, verification and restore runs on this node, oldest first. */
    @Endpoint(
            route = "GET /backups",
            action = "SEE_BACKUPS",
            summary = "Lists the backup runs with their progress, oldest first")
    public List<BackupRun> list() {
        return context.read(SEE_BACKUPS, runs::list);
    }

    /**
     * Starts an online backup of one group, or of all groups if {@code group} is {@link #ALL}. It
     * runs in the background, and {@link #list} reports its progress. Each group is written to a
     * subdirectory named after the group.
     *
     * @param to an absolute path on this node; the directory must be empty or absent
     * @param base an earlier backup of this node, whose unchanged files an incremental backup
     *     shares; empty for a full backup
     * @param passphrase encrypts the users and settings; null for that of the node or the cluster,
     *     and empty for no encryption
     * @throws ManagementException INVALID if the backup cannot be created there, NOT_FOUND if this
     *     node has no such group, CONFLICT if another run is in progress
     */
    @Endpoint(
            route = "POST /backups",
            action = "CREATE_BACKUP",
            summary =
                    "Starts a backup of one group or all groups into an empty directory; an empty"
                            + " passphrase asks for no encryption")
    public List<BackupRun> create(
            @Default(Backups.ALL) String group,
            @Default("") String to,
            @Default("") String base,
            @Nullable String passphrase) {
        return context.apply(
                CREATE_BACKUP,
                new Change(group, "", to),
                () ->
                        runs.begin(
                                groups(group),
                                absolute(to),
                                base.isEmpty() ? null : existing(base),
                                runs.passphrase(passphrase),
                                requester()));
    }

    private BackupRuns.Requester requester() {
        return new BackupRuns.Requester(session.who(), session.from());
    }

    /**
     * Returns the root directory of an existing backup, which has one subdirectory per broker
     * group.
     */
    private Path existing(String base) {
        DirectoryBackup found = find(base);
        if (!found.id().isEmpty()) {
            throw Reason.INVALID
                    .because("BACKUP_BASE_FORMAT", "The base must be a node backup")
                    .at("base");
        }
        return found.groups().getFirst().folder().resolve("..").normalize();
    }

    private static Path absolute(String directory) {
        Path path = Path.of(SettingText.unquote(directory));
        if (!path.isAbsolute()) {
            throw Reason.INVALID
                    .because(
                            "DIRECTORY_NOT_ABSOLUTE",
                            "The directory must be an absolute path: {0}",
                            directory)
                    .at("folder");
        }
        return path.normalize();
    }

    /**
     * Starts verifying every file and message of the backups in a directory. It runs in the
     * background, and {@link #list} reports its progress.
     *
     * @param folder an absolute path on this node: the directory passed to {@link #create}, or one
     *     of its subdirectories, or a directory of unencrypted cluster backups
     * @throws ManagementException INVALID if the directory holds no backup, CONFLICT if another run
     *     is in progress
     */
    @Endpoint(
            route = "POST /backups/check",
            action = "CHECK_BACKUP",
            summary = "Starts verifying the backups in a directory")
    public List<BackupRun> check(@Default("") String folder) {
        return context.apply(
                CHECK_BACKUP,
                new Change(folder, "", ""),
                () -> runs.check(absolute(folder), requester()));
    }

    private DirectoryBackup find(String directory) {
        return DirectoryBackup.in(absolute(directory), runs.archive());
    }

    /**
     * Previews the effect of restoring a backup on this node.
     *
     * @param folder the backup's directory, as for {@link #check}
     * @throws ManagementException INVALID if the directory holds no backup
     */
    @Endpoint(
            route = "GET /backups/restore",
            action = "RESTORE_BACKUP",
            summary = "Previews a restore")
    public RestorePlan previewRestore(String folder) {
        return context.preview(RESTORE_BACKUP, () -> plan(find(folder).groups()));
    }

    private RestorePlan plan(List<StoredBackup> backups) {
        Map<String, String> strategies = new TreeMap<>();
        runs.service()
                .strategies()
                .forEach((name, strategy) -> strategies.put(name.value(), strategy));

        StoredBackup chosen =
                backups.stream()
                        .filter(each -> strategies.containsKey(each.origin().group().value()))
                        .findFirst()
                        .orElse(backups.getFirst());
        String group = chosen.origin().group().value();
        return RestorePlan.of(
                chosen,
                strategies,
                self.isStandalone(),
                bytes(data.resolve("groups").resolve(group)));
    }

    private static long bytes(Path directory) {
        if (!Files.exists(directory)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(file -> file.toFile().isFile() ? file.toFile().length() : 0)
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            throw Reason.FAILED
                    .because("DIRECTORY_UNREADABLE", "{0} cannot be read: {1}", directory, e)
                    .at("folder")
                    .causedBy(e);
        }
    }

    /**
     * Schedules a restore that replaces a group's data at this node's next start. Data written
     * after the backup moves to the quarantine. {@link #list} reports the outcome after the
     * restart.
     *
     * @param group the group's name, typed by the operator
     * @throws ManagementException INVALID if a precondition fails or the confirmation does not
     *     match
     */
    @Endpoint(
            route = "POST /backups/restore",
            action = "RESTORE_BACKUP",
            summary = "Restores a backup at the next start; 'group' is the confirmation")
    public void restore(@Default("") String folder, @Default("") String group) {
        context.change(
                RESTORE_BACKUP,
                new Change(group, "", folder),
                () -> {
                    DirectoryBackup source = find(folder);
                    RestorePlan planned = plan(source.groups());
                    if (!planned.obstacle().isEmpty()) {
                        throw new ManagementException(Reason.INVALID, planned.obstacle());
                    }
                    if (!planned.group().equals(group)) {
                        throw Rejection.CONFIRMATION_REQUIRED.exception(planned.group());
                    }
                    runs.holdForRestore(source);
                    // The launcher stages and installs the backup at the next start.
                    SecretFile.write(
                            data.resolve("restore"),
                            RESTORE_REQUEST.formatted(
                                    planned.folder(),
                                    source.id(),
                                    planned.group(),
                                    planned.position(),
                                    session.who(),
                                    session.from()));
                });
    }

    private List<GroupName> groups(String requested) {
        Map<GroupName, String> strategies = runs.service().strategies();
        List<GroupName> chosen =
                strategies.keySet().stream()
                        .filter(name -> requested.equals(ALL) || requested.equals(name.value()))
                        .toList();
        if (chosen.isEmpty()) {
            throw Reason.NOT_FOUND
                    .because("NO_LOCAL_REPLICA", "This node has no replica of group {0}", requested)
                    .at("group");
        }
        return chosen;
    }
}
