package io.waystation.management.recovery.backup.repository;

import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The manifest of a complete, verified cluster backup.
 *
 * @param id {@code SERIES/TIME}, which is unique within a target
 * @param startedMs when the backup began, in epoch milliseconds
 * @param groups the copies. A group that the run could not copy has its copy from the previous
 *     backup, or none
 * @param controller the controller's state
 * @param warnings what the backup may lack; empty if every group was confirmed to be current
 * @param attachments the parts of the file with the plugins and the audit log; null if the backup
 *     has none
 */
public record ClusterBackup(
        String id,
        String clusterId,
        String clusterName,
        long startedMs,
        boolean isEncrypted,
        List<GroupCopy> groups,
        Blob controller,
        List<Text> warnings,
        @Nullable List<Blob> attachments) {
    public ClusterBackup {
        Objects.requireNonNull(controller);
        groups = List.copyOf(groups);
        warnings = List.copyOf(warnings);
    }

    /**
     * Returns the start of the warning about a group that exists but has no copy. Manifests store
     * it, and a restore recognizes it, so it must not change.
     */
    public static Text lackWarning(String group) {
        return Text.of("BACKUP_GROUP_MISSING", "The backup lacks group {0}. ", group);
    }

    /** Returns the copy of a group, or empty if the backup does not have the group. */
    public Optional<GroupCopy> group(String name) {
        return groups.stream().filter(copy -> copy.group().equals(name)).findFirst();
    }

    /** Returns the id of the run that wrote the backup, which is the last part of {@link #id}. */
    public String run() {
        return id.substring(id.indexOf('/') + 1);
    }
}
