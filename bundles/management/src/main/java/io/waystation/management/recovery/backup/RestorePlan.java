package io.waystation.management.recovery.backup;

import io.waystation.internal.store.StoredBackup;
import io.waystation.spi.text.Text;

import java.util.Map;

/**
 * The preview of a restore.
 *
 * @param folder the backup's directory
 * @param group the group whose data is replaced
 * @param node the node on which the backup was created
 * @param madeMs when the backup started, in epoch milliseconds
 * @param bytes the size of the backup
 * @param position the log position up to which data is restored, exclusive
 * @param replacedBytes the size of the current data, which moves to the quarantine
 * @param obstacle the failed precondition, in human-readable form; empty if the restore is possible
 */
public record RestorePlan(
        String folder,
        String group,
        String node,
        long madeMs,
        long bytes,
        long position,
        long replacedBytes,
        Text obstacle) {

    /**
     * Plans the restore of a backup.
     *
     * @param strategies the replication strategy of each group on this node
     * @param isStandalone whether this node is standalone
     * @param replacedBytes the size of the group's current data
     */
    static RestorePlan of(
            StoredBackup backup,
            Map<String, String> strategies,
            boolean isStandalone,
            long replacedBytes) {
        String group = backup.origin().group().value();
        return new RestorePlan(
                backup.folder().toString(),
                group,
                backup.origin().node().value(),
                backup.origin().timeMs(),
                backup.summary().bytes(),
                backup.summary().position(),
                replacedBytes,
                obstacle(group, strategies, isStandalone));
    }

    private static Text obstacle(
            String group, Map<String, String> strategies, boolean isStandalone) {
        if (!isStandalone) {
            return Text.of(
                    "RESTORE_NOT_STANDALONE",
                    "a cluster is restored as a whole: use 'waystation cluster restore'");
        }
        if (!strategies.containsKey(group)) {
            return Text.of(
                    "RESTORE_OTHER_GROUP",
                    "the backup is of group {0}, and this node has {1}",
                    group,
                    String.join(", ", strategies.keySet()));
        }
        return Text.EMPTY;
    }
}
