package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.protocol.CommandCodec;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the newest state of a stopped voter from its database, snapshot and log, skipping damaged
 * parts. The log is needed because a power failure can lose the last commands from the database.
 * Not thread-safe.
 */
final class StoredVoter {
    private final List<String> warnings = new ArrayList<>();
    private ControllerState state = ControllerState.EMPTY;
    private long index;

    /**
     * Reads the voter's files.
     *
     * @param scratch a nonexistent directory for a copy of the database, because opening the
     *     original would modify it
     */
    StoredVoter(VoterDirectory directory, VoterDirectory scratch, GroupStoreProvider stores)
            throws IOException {
        if (Files.exists(directory.divergedMarker())) {
            warnings.add("this voter's state differed from that of a majority of the voters");
        }
        if (directory.hasDatabase()) {
            Files.createDirectories(scratch.path());
            Files.copy(directory.database(), scratch.database());
            readDatabase(scratch.path());
            VoterDirectory.delete(scratch.path());
        }
        Optional<SnapshotFiles> snapshot = SnapshotFiles.newest(directory.raft());
        if (snapshot.isPresent() && snapshot.get().lastIncludedIndex() > index) {
            readSnapshot(snapshot.get());
        }
        Path log = directory.raft().resolve("log");
        if (Files.exists(log)) {
            try (GroupStore store =
                    stores.openWithFsync(new GroupName(VoterHost.RAFT_GROUP), log)) {
                replay(store.log());
            } catch (WaystationException e) {
                skipped("log", e);
            }
        }
    }

    ControllerState state() {
        return state;
    }

    long index() {
        return index;
    }

    /**
     * Returns a warning for each of the voter's database, snapshot and log that was found to be
     * damaged.
     */
    List<String> warnings() {
        return warnings;
    }

    private void readDatabase(Path directory) {
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            Snapshot applied = database.applied();
            state = applied.state();
            index = applied.index();
        } catch (VoterDamagedException | WaystationException e) {
            skipped("database", e);
        }
    }

    private void readSnapshot(SnapshotFiles files) {
        try {
            Snapshot snapshot = files.read();
            state = snapshot.state();
            index = Math.max(snapshot.index(), files.lastIncludedIndex());
        } catch (IOException | VoterDamagedException | WaystationException e) {
            skipped("snapshot", e);
        }
    }

    /**
     * Applies the remaining commands in the Raft log. This includes those not known to be
     * committed, because the lost voters may have committed them.
     */
    private void replay(MessageLog log) {
        while (index < log.bounds().lastIndex()) {
            LogFrame frame = log.read(index + 1);
            if (frame == null) {
                warnings.add(
                        "the voter's log lacks command "
                                + (index + 1)
                                + ", so later changes are lost");
                return;
            }
            if (frame.kind() == FrameKind.RECORD) {
                BatchRecord.Entries entries = BatchRecord.of(frame.payload()).entries();
                if (entries.next() && entries.body().hasRemaining()) {
                    state = state.apply(CommandCodec.decode(entries.body())).state();
                }
            }
            index++;
        }
    }

    private void skipped(String part, Exception cause) {
        warnings.add("the voter's " + part + " is damaged and was skipped: " + cause.getMessage());
    }
}
