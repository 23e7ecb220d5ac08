package io.waystation.management.recovery.backup;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.recovery.backup.repository.DirectoryTrees;

import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

/** The room in which a running node unpacks backups that it only reads. Thread-safe. */
public final class ScratchSpace {
    /** Beyond this disk use, the brokers delete consumed messages early. */
    private static final int USED_PERCENT_MAX = 85;

    private final LocalNode node;
    private final Path root;
    private final int usedPercentMax;

    /** Deletes what an earlier process has left. */
    ScratchSpace(LocalNode node, Map<String, String> settings) {
        this.node = node;
        root = node.data().resolve("backup-scratch");
        int configured =
                Integer.parseInt(settings.getOrDefault("broker.retention.diskPercent", "0"));
        usedPercentMax =
                configured == 0 ? USED_PERCENT_MAX : Math.min(configured, USED_PERCENT_MAX);
        DirectoryTrees.discard(root);
    }

    /**
     * Returns an absent directory, which the caller deletes.
     *
     * @throws ManagementException FAILED if that many bytes would make retention delete messages
     */
    public Path reserve(long bytes) {
        require(bytes);
        return newDirectory();
    }

    /** Returns an absent directory, which the caller deletes. */
    public Path newDirectory() {
        return root.resolve(UUID.randomUUID().toString());
    }

    /** Fails like {@link #reserve} if that many more bytes do not fit. */
    public void require(long bytes) {
        File disk = node.data().toFile();
        long size = disk.getTotalSpace() - disk.getFreeSpace() + disk.getUsableSpace();
        if (disk.getUsableSpace() - bytes < size / 100 * (100 - usedPercentMax)) {
            throw Reason.FAILED.because(
                    "BACKUP_SCRATCH_SPACE",
                    "Reading the backup takes {1} MiB on node {0}, which would fill its disk beyond"
                            + " {2} %. Use another node, or free some space",
                    node.id(),
                    Math.ceilDiv(bytes, 1 << 20),
                    usedPercentMax);
        }
    }
}
