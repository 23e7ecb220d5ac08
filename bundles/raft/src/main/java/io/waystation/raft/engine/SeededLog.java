package io.waystation.raft.engine;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;

import io.waystation.internal.store.GroupStore;
import io.waystation.raft.RaftGroupOptions;
import io.waystation.raft.RaftStateMachine;
import io.waystation.raft.rpc.PeerIds;
import io.waystation.raft.storage.LogMetaVotes;
import io.waystation.raft.storage.MemberNumber;
import io.waystation.raft.storage.StoreFrames;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/** Writes the files of a new group whose log starts after a snapshot. */
final class SeededLog {
    private static final long TERM = 1;

    private SeededLog() {}

    /**
     * Writes the initial snapshot and log of a new Raft group, as specified by {@link
     * io.waystation.raft.RaftGroups#seed}.
     */
    static void write(
            RaftGroupOptions options, RaftStateMachine machine, long index, GroupStore store) {
        StoreFrames frames = new StoreFrames(store);
        RaftOptions withFsync = new RaftOptions();
        withFsync.setSyncMeta(true);
        LocalSnapshotStorage snapshots =
                new LocalSnapshotStorage(
                        options.directory().resolve("snapshots").toString(), null, withFsync);
        SnapshotWriter writer = snapshots.init(null) ? snapshots.create() : null;
        if (writer == null) {
            throw failed(options, "the directory cannot be created");
        }
        SnapshotMeta.Builder meta =
                SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(TERM);
        options.founders().forEach(member -> meta.addPeers(PeerIds.of(member).toString()));
        AtomicReference<Status> saved = new AtomicReference<>(Status.OK());
        try (writer) {
            writer.saveMeta(meta.build());
            new StateMachineBridge(options.name(), options.self().node(), machine, frames)
                    .onSnapshotSave(writer, saved::set);
        } catch (IOException e) {
            throw failed(options, e.toString());
        } finally {
            snapshots.shutdown();
        }
        if (!Status.OK().equals(saved.get()) || snapshots.getLastSnapshotIndex() != index) {
            throw failed(options, String.valueOf(saved.get()));
        }
        frames.reset(index + 1);
        new LogMetaVotes(store.log().meta()).setTerm(TERM);
        MemberNumber.save(store.log().meta(), Term.NONE, options.self().number());
    }

    private static WaystationException failed(RaftGroupOptions options, String cause) {
        return new WaystationException(
                Category.ERROR,
                "Failed to write a snapshot in " + options.directory() + ": " + cause);
    }
}
