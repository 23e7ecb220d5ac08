package io.waystation.management.recovery.transfer;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupAttachments;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugin;
import io.waystation.management.cluster.plugin.rollout.PluginTransfer;
import io.waystation.management.core.audit.AuditTransfer;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Writes a backup's plugins and audit log into a zip file, and imports the file that a restore has
 * left in the data directory. Thread-safe; methods block.
 *
 * <pre>
 * plugins/NAME.jar       a plugin that does not ship with the product
 * optional/NAME/         an optional plugin that is installed
 * optional/NAME/SHA256   a jar that was uploaded for it
 * audit.jsonl            the audit logs of all nodes
 * </pre>
 */
public final class Attachments {
    private static final Logger LOG = LoggerFactory.getLogger(Attachments.class);
    private static final String PLUGINS = "plugins";
    private static final String OPTIONAL = "optional";
    private static final String AUDIT = "audit.jsonl";

    private final PluginTransfer plugins;
    private final AuditTransfer audit;
    private final Path pending;
    private final DamageAlarms damage = new DamageAlarms();
    private boolean hasImportedPlugins;

    /** Creates the service for a node's data directory. */
    public Attachments(PluginTransfer plugins, AuditTransfer audit, Path data) {
        this.plugins = plugins;
        this.audit = audit;
        pending = data.resolve(BackupAttachments.PENDING);
    }

    /** Durably writes this node's attachments to a file that only its owner can read. */
    public void write(Path file) throws IOException {
        BackupAttachments.write(file, channel -> write(Channels.newOutputStream(channel)));
    }

    /** Writes this node's attachments to a stream, and leaves it open. */
    public void write(OutputStream out) throws IOException {
        ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(out));
        writeEntries(zip);
        zip.finish();
        zip.flush();
    }

    private void writeEntries(ZipOutputStream zip) throws IOException {
        for (Map.Entry<String, Path> jar : plugins.jars().entrySet()) {
            zip.putNextEntry(new ZipEntry(PLUGINS + "/" + jar.getKey() + ".jar"));
            Files.copy(jar.getValue(), zip);
        }
        for (OptionalPlugin plugin : plugins.optional()) {
            String directory = directory(plugin);
            zip.putNextEntry(new ZipEntry(directory));
            for (Path jar : plugins.uploads(plugin)) {
                zip.putNextEntry(new ZipEntry(directory + jar.getFileName()));
                Files.copy(jar, zip);
            }
        }
        zip.putNextEntry(new ZipEntry(AUDIT));
        try {
            audit.write(zip);
        } catch (ManagementException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String directory(OptionalPlugin plugin) {
        return OPTIONAL + "/" + plugin.symbolicName() + "/";
    }

    /** Returns the warning of a backup whose attachments could not be written. */
    public static Text lackWarning(IOException cause) {
        return Text.of(
                "BACKUP_ATTACHMENTS_MISSING",
                "The backup lacks the plugins and the audit log: {0}",
                cause);
    }

    /**
     * Returns a sentence for each plugin or jar in a backup's attachments that this node lacks, and
     * that their import would therefore install. It stops reading at the audit log.
     */
    public List<Text> preview(InputStream attachments) throws IOException {
        List<Text> notes = new ArrayList<>();
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(attachments))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().equals(AUDIT)) {
                    return notes;
                }
                preview(entry, jar(zip)).ifPresent(notes::add);
            }
        } catch (ZipException | EOFException e) {
            LOG.debug("The attachments of the backup are damaged", e);
        }
        notes.add(
                Text.of(
                        "RESTORE_PLUGINS_UNKNOWN",
                        "The backup's plugins are damaged or missing, so not all of them can be"
                                + " named"));
        return notes;
    }

    private Optional<Text> preview(ZipEntry entry, byte[] jar) throws IOException {
        String[] path = entry.getName().split("/", 3);
        if (path[0].equals(PLUGINS)) {
            return previewJar(entry, jar);
        }
        Optional<OptionalPlugin> optional =
                path[0].equals(OPTIONAL) && path.length == 3
                        ? OptionalPlugin.named(path[1])
                        : Optional.empty();
        if (entry.isDirectory()) {
            return optional.filter(plugin -> !plugins.optional().contains(plugin))
                    .map(_ ->
                            Text.of(
                                    "RESTORE_OPTIONAL_PLUGIN",
                                    "The restore installs the optional plugin {0}, which is"
                                            + " not installed now",
                                    path[1]));
        }
        String sha256 = Sha256.hex(jar);
        return optional.filter(plugin -> !plugins.hasUpload(plugin, sha256))
                .map(_ ->
                        Text.of(
                                "RESTORE_PLUGIN_JAR",
                                "The restore adds an uploaded jar (SHA-256 {1}) to the"
                                        + " plugin {0}",
                                path[1],
                                sha256));
    }

    private Optional<Text> previewJar(ZipEntry entry, byte[] jar) throws IOException {
        try {
            PluginFile file = PluginFile.read(jar);
            return plugins.has(file.symbolicName())
                    ? Optional.empty()
                    : Optional.of(
                            Text.of(
                                    "RESTORE_PLUGIN",
                                    "The restore installs and runs the uploaded plugin {0} {1}"
                                        + " (SHA-256 {2}), which is not installed now. To prevent"
                                        + " that, keep the current accounts",
                                    file.symbolicName(),
                                    file.version(),
                                    file.sha256()));
        } catch (ManagementException e) {
            return Optional.of(
                    Text.of(
                            "RESTORE_PLUGIN_REFUSED",
                            "The backup's {0} is not installed: {1}",
                            entry.getName(),
                            e.text()));
        }
    }

    /**
     * Continues the import of restored attachments, if there are any. Call it periodically.
     *
     * @param areSettingsImported false postpones the audit log, whose import can take minutes
     * @throws ManagementException if the controller has no leader; call it again later
     */
    public synchronized void importPending(boolean areSettingsImported) {
        try {
            if (Files.exists(pending) && importFile(areSettingsImported)) {
                DurableFiles.delete(pending);
            }
        } catch (IOException e) {
            LOG.warn("Cannot import {} yet, and will retry: {}", pending, e.toString());
        }
    }

    /** Returns whether nothing is left to import. */
    private boolean importFile(boolean includesAudit) throws IOException {
        try (ZipFile zip = new ZipFile(pending.toFile())) {
            if (!hasImportedPlugins) {
                BackupAttachments.verify(pending);
                plugins.restoreOptional(
                        Stream.of(OptionalPlugin.values())
                                .filter(plugin -> zip.getEntry(directory(plugin)) != null)
                                .toList());
                for (ZipEntry entry : zip.stream().toList()) {
                    importPlugin(zip, entry);
                }
                hasImportedPlugins = true;
            }
            ZipEntry log = zip.getEntry(AUDIT);
            if (includesAudit && log != null) {
                audit.read(zip.getInputStream(log));
                LOG.info("The plugins and the audit log of the backup are restored");
            }
            return includesAudit;
        } catch (ZipException | EOFException | JsonProcessingException e) {
            return abandon(e);
        } catch (ManagementException e) {
            if (e.reason() != Reason.INVALID) {
                throw e;
            }
            return abandon(e);
        }
    }

    private boolean abandon(Exception cause) {
        LOG.debug("The attachments of the backup are damaged", cause);
        damage.raise(
                pending,
                "was damaged or lost in the backup, so its plugins and audit log may be missing");
        return true;
    }

    /** Entry names only select what to do; they are never used as paths. */
    private void importPlugin(ZipFile zip, ZipEntry entry) throws IOException {
        String[] path = entry.getName().split("/", 3);
        if (path[0].equals(PLUGINS)) {
            importJar(jar(zip, entry));
        } else if (path[0].equals(OPTIONAL) && path.length == 3) {
            OptionalPlugin plugin = OptionalPlugin.named(path[1]).orElse(null);
            if (plugin == null) {
                LOG.warn("The backup has an optional plugin that this release lacks");
            } else if (!entry.isDirectory()) {
                plugins.restoreUpload(plugin, jar(zip, entry));
            }
        }
    }

    /** A jar that was copied into the plugin directory need not be one that an upload accepts. */
    private void importJar(byte[] jar) throws IOException {
        try {
            plugins.restoreJar(jar);
        } catch (ManagementException e) {
            if (e.reason() != Reason.INVALID) {
                throw e;
            }
            damage.raise(pending, "has a plugin that cannot be installed: " + e.getMessage());
        }
    }

    private static byte[] jar(ZipFile zip, ZipEntry entry) throws IOException {
        try (InputStream in = zip.getInputStream(entry)) {
            return jar(in);
        }
    }

    private static byte[] jar(InputStream in) throws IOException {
        byte[] jar = in.readNBytes(PluginFile.BYTES_MAX + 1);
        if (jar.length > PluginFile.BYTES_MAX) {
            throw new ZipException("A jar is too large");
        }
        return jar;
    }

    /** Returns the alarm about attachments that could not be imported. */
    public NodeAlarmSource alarms() {
        return damage;
    }
}
