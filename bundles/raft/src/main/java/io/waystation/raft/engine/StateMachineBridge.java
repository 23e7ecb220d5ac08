package io.waystation.raft.engine;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;

import io.waystation.internal.cluster.NewerFormatException;
import io.waystation.internal.file.DurableFiles;
import io.waystation.raft.RaftStateMachine;
import io.waystation.raft.rpc.PeerIds;
import io.waystation.raft.storage.StoreFrames;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Adapts a {@link RaftStateMachine} to SOFAJRaft, which calls it on one thread. The leadership
 * state is volatile, because other threads read it.
 */
final class StateMachineBridge extends StateMachineAdapter {
    private static final Logger log = LoggerFactory.getLogger(StateMachineBridge.class);

    private final String group;
    private final NodeId self;
    private final RaftStateMachine machine;
    private final StoreFrames frames;

    /** Why an entry could not be applied. SOFAJRaft reports only a failure's text, not its type. */
    private volatile @Nullable NewerFormatException newerEntry;

    private volatile boolean isLeading;
    private volatile @Nullable NodeId leader;

    StateMachineBridge(String group, NodeId self, RaftStateMachine machine, StoreFrames frames) {
        this.group = group;
        this.self = self;
        this.machine = machine;
        this.frames = frames;
    }

    boolean isLeading() {
        return isLeading;
    }

    @Nullable NodeId leader() {
        return leader;
    }

    @Override
    public void onApply(Iterator entries) {
        long last = 0;
        while (entries.hasNext()) {
            last = entries.getIndex();
            try {
                apply(last, entries.getData().asReadOnlyBuffer());
            } catch (RuntimeException failed) {
                log.error("Raft group {}: entry {} cannot be applied", group, last, failed);
                if (failed instanceof NewerFormatException newer) {
                    newerEntry = newer;
                }
                entries.setErrorAndRollback(
                        1, new Status(RaftError.ESTATEMACHINE, "%s", failed.toString()));
                return;
            }
            if (entries.done() instanceof Proposal proposal) {
                proposal.applied(last);
            }
            entries.next();
        }
        frames.committed(last);
    }

    /** Applies a command, skipping the empty entries that a membership change appends. */
    private void apply(long index, ByteBuffer command) {
        if (command.hasRemaining()) {
            machine.apply(index, command);
        }
    }

    @Override
    public void onLeaderStart(long term) {
        super.onLeaderStart(term);
        leader = self;
        isLeading = true;
        machine.leaderStarted(term);
    }

    @Override
    public void onLeaderStop(Status status) {
        super.onLeaderStop(status);
        leader = null;
        isLeading = false;
        machine.leaderStopped();
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        leader = PeerIds.node(context.getLeaderId().getEndpoint());
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        leader = null;
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        Path directory = Path.of(writer.getPath());
        try {
            List<Path> before = files(directory);
            machine.saveSnapshot(directory);
            for (Path file : files(directory)) {
                if (!before.contains(file)) {
                    DurableFiles.fsync(file);
                    writer.addFile(file.getFileName().toString());
                }
            }
            done.run(Status.OK());
        } catch (IOException | RuntimeException failed) {
            log.error("Raft group {}: failed to create a snapshot", group, failed);
            done.run(new Status(RaftError.EIO, "%s", failed.toString()));
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            machine.loadSnapshot(Path.of(reader.getPath()));
            return true;
        } catch (IOException | RuntimeException failed) {
            log.error("Raft group {}: a snapshot could not be loaded", group, failed);
            return false;
        }
    }

    @Override
    public void onError(RaftException error) {
        isLeading = false;
        leader = null;
        machine.failed(
                new WaystationException(
                        Category.FATAL,
                        "Raft group " + group + " has stopped on this node: " + error.getMessage(),
                        newerEntry == null ? error : newerEntry));
    }
}
