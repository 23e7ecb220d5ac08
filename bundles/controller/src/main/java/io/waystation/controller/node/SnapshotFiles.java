package io.waystation.controller.node;

import io.waystation.controller.protocol.RecordCodec;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.internal.file.DurableFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The directory of one Raft snapshot of the controller. One file holds the state, and a second file
 * holds its CRC-32C. An old snapshot may lack the second file. Methods block on disk I/O.
 */
record SnapshotFiles(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final String STATE = "controller";
    private static final String CHECKSUM = "controller.crc32c";
    private static final String PREFIX = "snapshot_";

    /** Returns the newest complete snapshot in a voter's Raft directory. */
    static Optional<SnapshotFiles> newest(Path raftDirectory) throws IOException {
        Path all = raftDirectory.resolve("snapshots");
        if (Files.notExists(all)) {
            return Optional.empty();
        }
        try (Stream<Path> directories = Files.list(all)) {
            return directories
                    .filter(path -> path.getFileName().toString().matches(PREFIX + "[0-9]{1,18}"))
                    .map(SnapshotFiles::new)
                    .max(Comparator.comparingLong(SnapshotFiles::lastIncludedIndex));
        }
    }

    /** Returns the index of the last log entry that a complete snapshot replaces. */
    long lastIncludedIndex() {
        return Long.parseLong(directory.getFileName().toString().substring(PREFIX.length()));
    }

    void write(Snapshot snapshot) throws IOException {
        ByteBuffer encoded = RecordCodec.encode(snapshot.index(), snapshot.state());
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        DurableFiles.replace(directory.resolve(STATE), bytes);
        DurableFiles.replace(directory.resolve(CHECKSUM), checksum(bytes));
    }

    /**
     * Reads the controller state from this snapshot.
     *
     * @throws VoterDamagedException if the checksum does not match
     */
    Snapshot read() throws IOException {
        byte[] bytes = Files.readAllBytes(directory.resolve(STATE));
        Path stored = directory.resolve(CHECKSUM);
        if (Files.exists(stored) && !Arrays.equals(Files.readAllBytes(stored), checksum(bytes))) {
            throw new VoterDamagedException("the checksum of " + directory + " does not match");
        }
        return RecordCodec.decodeSnapshot(ByteBuffer.wrap(bytes));
    }

    /**
     * Overwrites the snapshot with the voter's current state if it is damaged. The current state
     * may be newer than the snapshot. That is safe because a voter skips commands that it has
     * already applied when it replays the log.
     */
    void repair(Snapshot current) throws IOException {
        try {
            Snapshot _ = read();
        } catch (VoterDamagedException e) {
            LOG.error(
                    "Rewriting a damaged controller snapshot; check the disk: {}", e.getMessage());
            write(current);
        }
    }

    private static byte[] checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array();
    }
}
