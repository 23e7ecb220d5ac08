package io.waystation.launcher.cli.recovery.backup;

import io.waystation.internal.store.BackupAttachments;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSource;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.Restore;
import io.waystation.launcher.node.ScratchDirectory;
import io.waystation.launcher.node.StoredBackups;
import io.waystation.launcher.text.ControlCharacters;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** The arguments with which an offline command names a backup. */
final class SourceOptions extends TargetAccess {
    @Parameters(
            index = "0",
            paramLabel = "LOCATION",
            description =
                    "A node backup or one group's directory in it, a directory of cluster backups,"
                            + " or s3://BUCKET/PREFIX.")
    private String location = "";

    @Option(
            names = "--backup",
            paramLabel = "ID",
            description = "A backup from 'backup restore --list'. Default: the newest.")
    private String backup = "";

    @Option(
            names = "--work-dir",
            paramLabel = "DIR",
            description =
                    "Directory for temporary files. Verifying a cluster backup needs room for its"
                            + " largest group there. Default: the system's.")
    private Path scratch = ScratchDirectory.SYSTEM;

    @Option(
            names = "--proxy",
            paramLabel = "URL",
            description = "The HTTP proxy through which the bucket is reached.")
    private @Nullable String proxy;

    @Option(
            names = "--proxy-user",
            paramLabel = "USER",
            description = "The user name for the proxy.")
    private @Nullable String proxyUser;

    @Option(
            names = "--proxy-password-file",
            paramLabel = "FILE",
            description = "File whose first line is the password for the proxy.")
    private @Nullable Path proxyPasswordFile;

    /** Reads the files with the secrets. Call it once, because they may be pipes. */
    StoredBackups backups() {
        // The S3 client and the restore would otherwise log into the command's output.
        Logging.mute();
        Map<String, Object> access = toMap();
        access.put("proxy", proxy);
        access.put("proxyUser", proxyUser);
        access.put(
                "proxyPassword",
                proxyPasswordFile == null ? null : StoredBackups.readSecret(proxyPasswordFile));
        access.values().removeIf(Objects::isNull);
        return new StoredBackups(location, access, backup, scratch);
    }

    /** Verifies groups of a backup, and keeps nothing that it downloads. */
    List<Restore.Verified> verify(
            BackupSource source, List<BackupOrigin> groups, @Nullable Instant until) {
        List<Restore.Verified> verified = new ArrayList<>();
        for (BackupOrigin origin : groups) {
            try (ScratchDirectory download = new ScratchDirectory(scratch)) {
                verified.add(Restore.verify(source, origin.group(), until, download.path()));
            }
        }
        return verified;
    }

    /** Verifies the backup's plugins and audit log, if it has them. */
    void verifyAttachments(BackupSource source) throws IOException {
        try {
            readAttachments(source, BackupAttachments::verify);
        } catch (ZipException | EOFException e) {
            throw new StartException(
                    "The plugins and the audit log in "
                            + source.id()
                            + " are damaged or missing. Its messages and settings can be restored"
                            + " without them",
                    e);
        }
    }

    /** Names the plugins that the node installs after a restore with the backup's settings. */
    void printPlugins(BackupSource source) throws IOException {
        try {
            readAttachments(source, SourceOptions::printPlugins);
        } catch (ZipException | EOFException e) {
            System.err.println(
                    "Warning: the backup's plugins and audit log are damaged or missing");
        }
    }

    private static void printPlugins(Path attachments) throws IOException {
        try (ZipFile zip = new ZipFile(attachments.toFile())) {
            zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.contains("/"))
                    .map(name ->
                            ControlCharacters.escape(name.replaceAll("^[^/]*/|\\.jar$|/$", "")))
                    .map(name -> "Plugin to be installed, unless the node has it: " + name)
                    .forEach(System.err::println);
        }
    }

    private interface AttachmentReader {
        void read(Path attachments) throws IOException;
    }

    private void readAttachments(BackupSource source, AttachmentReader reader) throws IOException {
        try (ScratchDirectory download = new ScratchDirectory(scratch)) {
            Path file =
                    Files.createDirectories(download.path()).resolve(BackupAttachments.IN_BACKUP);
            source.fetchAttachments(file);
            if (Files.exists(file)) {
                reader.read(file);
            }
        }
    }

    static void printWarnings(BackupSource source) {
        source.warnings()
                .forEach(text -> System.err.println("Warning: " + ControlCharacters.escape(text)));
    }
}
