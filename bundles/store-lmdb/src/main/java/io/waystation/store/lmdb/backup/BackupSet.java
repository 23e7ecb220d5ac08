package io.waystation.store.lmdb.backup;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupAttachments;
import io.waystation.internal.store.BackupSettings;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;
import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The manifest of a backup set, which consists of the backups of several broker groups and of the
 * settings. The manifest is first written before any group is backed up. It is rewritten after the
 * last group, with the checksums of all group manifests and of the settings. Earlier releases
 * neither write nor read it. Immutable; methods fail with a {@link WaystationException} ({@code
 * ERROR}).
 *
 * <p>The file consists of {@code KEY VALUE} lines and ends with its own checksum.
 */
public final class BackupSet {
    /** The manifest's file name. The dot keeps it from clashing with a group's directory. */
    static final String FILE_NAME = "backup.manifest";

    /**
     * The name of an empty marker file in each group's directory. It shows that the group belongs
     * to a set, so that a missing set manifest is detected.
     */
    static final String MEMBER_MARK = "part-of-set";

    private static final int VERSION = 1;
    private static final int BYTES_MAX = 1 << 20;
    private static final String HEAD = "waystation-backup-set";
    private static final String GROUP = "group";
    private static final String CHECKSUM = "file";
    private static final String WARNING = "warning";
    private static final String COMPLETE = "state complete";
    private static final String END = "sha256 ";

    private final Path directory;
    private final List<String> lines;

    private BackupSet(Path directory, List<String> lines) {
        this.directory = directory;
        this.lines = lines;
    }

    /**
     * Reads the set manifest in a directory. Returns empty for the backup of a single group or one
     * from an earlier release.
     */
    public static Optional<BackupSet> in(Path directory) {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Check.input(Files.size(file) <= BYTES_MAX, "The manifest %s is too large", file);
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            String body = text.substring(0, text.lastIndexOf("\n" + END) + 1);
            Check.input(
                    body.matches("(?s)" + HEAD + " [0-9]{1,9}\n.*")
                            && text.equals(withChecksum(body)),
                    "The manifest %s is damaged. To restore a group without it, name the group's"
                            + " directory",
                    file);
            BackupSet set = new BackupSet(directory, body.lines().toList());
            FormatVersion.check(
                    file.toString(), Integer.parseInt(set.values(HEAD).getFirst()), VERSION);
            return Optional.of(set);
        } catch (IOException e) {
            throw failed("read", file, e);
        }
    }

    /** Returns whether a backup was written with attachments, even if their file is lost. */
    public static boolean hasAttachments(Path directory) {
        return Files.exists(directory.resolve(BackupAttachments.IN_BACKUP))
                || in(directory).stream()
                        .flatMap(set -> set.values(CHECKSUM).stream())
                        .anyMatch(line -> line.endsWith(" " + BackupAttachments.IN_BACKUP));
    }

    static void begin(Path directory, List<GroupName> groups) {
        List<String> lines = new ArrayList<>(List.of(HEAD + " " + VERSION));
        groups.forEach(group -> lines.add(GROUP + " " + group.value()));
        try {
            // Create the parent with default permissions, because nodes that run as different users
            // may share it.
            Files.createDirectories(Directories.parent(directory));
            OwnerOnly.createDirectories(directory);
        } catch (IOException e) {
            throw failed("create", directory, e);
        }
        write(directory, lines);
    }

    void complete(List<String> warnings) {
        List<String> all = new ArrayList<>(lines);
        values(GROUP).forEach(group -> all.add(checksumLine(manifestOf(group))));
        all.add(checksumLine(BackupSettings.IN_BACKUP));
        if (Files.exists(directory.resolve(BackupAttachments.IN_BACKUP))) {
            all.add(checksumLine(BackupAttachments.IN_BACKUP));
        }
        warnings.forEach(warning -> all.add(WARNING + " " + warning.replaceAll("\\R", " ")));
        all.add(COMPLETE);
        write(directory, all);
    }

    void abandon() {
        if (values(GROUP).stream().anyMatch(this::hasGroup)) {
            return;
        }
        values(GROUP).forEach(group -> Directories.delete(directory.resolve(group)));
        try {
            DurableFiles.delete(directory.resolve(FILE_NAME));
        } catch (IOException e) {
            throw failed("delete", directory.resolve(FILE_NAME), e);
        }
    }

    /**
     * Returns the backup directory of each broker group in this set, after checking that none is
     * missing.
     */
    List<Path> groups() {
        List<String> missing = values(GROUP).stream().filter(group -> !hasGroup(group)).toList();
        Check.input(
                missing.isEmpty(),
                Text.of(
                                "BACKUP_LACKS_GROUPS",
                                "The backup in {0} is incomplete: it lacks the groups {1}. Use"
                                        + " another backup",
                                directory,
                                missing)
                        .at("folder"));
        Check.input(
                lines.contains(COMPLETE),
                Text.of(
                                "BACKUP_UNFINISHED",
                                "The backup in {0} is incomplete: it failed or is still running."
                                        + " Use another backup",
                                directory)
                        .at("folder"));
        values(GROUP).forEach(group -> checkFile(manifestOf(group), ""));
        List<Path> groups = values(GROUP).stream().map(directory::resolve).sorted().toList();
        for (Path each : Directories.list(directory)) {
            Check.input(
                    groups.contains(each) || !ManifestFile.isIn(each),
                    "%s does not belong to the backup in %s. To restore groups of several backups,"
                            + " use --with",
                    each,
                    directory);
        }
        return groups;
    }

    /**
     * Checks that the backup's file of users and settings exists and matches its checksum in this
     * manifest.
     */
    public void checkSettings() {
        checkFile(BackupSettings.IN_BACKUP, ". To restore only the groups, use --no-settings");
    }

    /**
     * Returns the warnings for the operator about data that the node could not confirm when it
     * wrote the backup.
     */
    public List<String> warnings() {
        return values(WARNING);
    }

    private boolean hasGroup(String group) {
        return ManifestFile.isIn(directory.resolve(group));
    }

    private static String manifestOf(String group) {
        return group + "/" + Manifest.FILE_NAME;
    }

    private void checkFile(String name, String advice) {
        Path file = directory.resolve(name);
        Check.input(Files.isRegularFile(file), "%s is missing%s", file, advice);
        Check.input(
                lines.contains(checksumLine(name)),
                "%s is corrupt or belongs to another backup%s",
                file,
                advice);
    }

    private String checksumLine(String name) {
        try {
            return CHECKSUM
                    + " "
                    + HashedCopy.sha256(directory.resolve(name), _ -> {})
                    + " "
                    + name;
        } catch (IOException e) {
            throw failed("read", directory.resolve(name), e);
        }
    }

    private List<String> values(String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + " "))
                .map(line -> line.substring(key.length() + 1))
                .toList();
    }

    private static void write(Path directory, List<String> lines) {
        Path file = directory.resolve(FILE_NAME);
        try {
            DurableFiles.replace(
                    file, withChecksum(String.join("\n", lines) + "\n"), OwnerOnly.FILE);
        } catch (IOException e) {
            throw failed("write", file, e);
        }
    }

    private static String withChecksum(String body) {
        return body + END + HashedCopy.sha256(body) + "\n";
    }

    private static WaystationException failed(String verb, Path path, IOException cause) {
        return new WaystationException(
                Category.ERROR, "Cannot " + verb + " " + path + ": " + cause, cause);
    }
}
