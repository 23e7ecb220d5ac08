package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.store.BackupProgress;
import io.waystation.management.ManagementException.Reason;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.List;

/**
 * The files of one group in a cluster backup. A <i>part</i> is the relative path of a file or a
 * directory, or empty for all files. Thread-safe; methods block.
 */
record GroupFiles(Series series, GroupCopy copy, GroupIndex index) {
    long bytes(String part) {
        return of(part).stream()
                .flatMap(file -> file.blobs().stream())
                .mapToLong(Blob::bytes)
                .sum();
    }

    /** Writes a part into the backup's local directory, and verifies its checksums. */
    void download(String part, Path directory, BackupProgress progress) {
        long total = bytes(part);
        long[] done = {0};
        for (GroupIndex.Entry entry : of(part)) {
            Path file = directory.resolve(entry.path()).normalize();
            if (!file.startsWith(directory.normalize())) {
                throw series.damaged(copy.index());
            }
            try {
                DirectoryStore.write(
                        file,
                        channel -> {
                            for (Blob blob : entry.blobs()) {
                                Channels.newOutputStream(channel)
                                        .write(
                                                series.read(blob)
                                                        .orElseThrow(() -> series.damaged(blob)));
                                // One large fsync would delay the journals on the same disk.
                                channel.force(false);
                                progress.copied(done[0] += blob.bytes(), total);
                            }
                        });
            } catch (IOException e) {
                throw Reason.FAILED
                        .because(
                                "BACKUP_FILE_NOT_WRITTEN",
                                "Cannot write {0} ({1}); check the disk's free space",
                                file,
                                e)
                        .causedBy(e);
            }
        }
    }

    private List<GroupIndex.Entry> of(String part) {
        return index.files().stream()
                .filter(file -> part.isEmpty() || (file.path() + "/").startsWith(part + "/"))
                .toList();
    }
}
