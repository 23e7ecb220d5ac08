package io.waystation.management.backup;

import io.waystation.spi.store.StoredBackup;

import java.util.Map;

/**
 * A restore, before it is made.
 *
 * @param folder of the backup
 * @param group whose data it becomes
 * @param node on which it was made
 * @param madeMs when that was begun, ms since 1970
 * @param bytes of the backup
 * @param position everything of the group's log before it is there afterwards
 * @param replacedBytes of the data that is deleted
 * @param obstacle why it cannot be, for people; empty: it can
 */
public record RestorePlan(
        String folder,
        String group,
        String node,
        long madeMs,
        long bytes,
        long position,
        long replacedBytes,
        String obstacle) {

    /**
     * @param strategies of the groups of this node
     * @param isAlone whether it belongs to no cluster
     * @param replacedBytes of the data of the group
     */
    static RestorePlan of(
            StoredBackup backup,
            Map<String, String> strategies,
            boolean isAlone,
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
                obstacle(group, strategies, isAlone));
    }

    private static String obstacle(String group, Map<String, String> strategies, boolean isAlone) {
        if (!isAlone) {
            return "a cluster is restored with all nodes stopped: run 'waystation backup restore'"
                    + " on each of them";
        }
        if (!strategies.containsKey(group)) {
            return "the backup is of group %s, and this node has %s"
                    .formatted(group, String.join(", ", strategies.keySet()));
        }
        return "";
    }
}
