package io.waystation.controller.node;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.Revision;
import io.waystation.controller.Verdict;
import io.waystation.controller.protocol.CommandCodec;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.raft.RaftStateMachine;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The Raft state machine of a voter. It applies each command of the controller's log to the
 * database exactly once. The Raft group's thread calls it; any thread may read its state.
 */
final class VoterMachine implements RaftStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(VoterMachine.class);

    private final ControllerDatabase database;
    private final Runnable onChange;
    private volatile Snapshot applied;
    private volatile boolean isLeading;
    private volatile @Nullable RuntimeException failure;

    /**
     * Creates a state machine from the stored state.
     *
     * @param onChange called when the state or the leadership changes; must not block
     */
    VoterMachine(ControllerDatabase database, Runnable onChange) {
        this.database = database;
        this.onChange = onChange;
        this.applied = database.applied();
    }

    ControllerState state() {
        return applied.state();
    }

    /** Returns the applied controller state and the log index of its last command. */
    Snapshot applied() {
        return applied;
    }

    /** Returns the index of the last applied command. Thread-safe. */
    long appliedIndex() {
        return applied.index();
    }

    boolean isLeading() {
        return isLeading && !hasFailed();
    }

    /**
     * Returns whether this voter has stopped after an error. It then applies no commands and sends
     * no responses.
     */
    boolean hasFailed() {
        return failure != null;
    }

    /** Returns why this voter has stopped, or null if it has not. */
    @Nullable RuntimeException failure() {
        return failure;
    }

    @Override
    public void apply(long index, ByteBuffer bytes) {
        if (index <= appliedIndex()) {
            return;
        }
        ControllerState before = state();
        ControllerState.Outcome outcome = before.apply(CommandCodec.decode(bytes));
        ControllerState after = outcome.state();
        database.apply(index, before, after);
        applied = new Snapshot(index, after);
        if (outcome.verdict() == Verdict.CONFIRMED) {
            after.groups().forEach((name, group) -> logDecision(before.group(name), group));
            logRevision(before.configuration(), after.configuration());
            if (!after.voters().equals(before.voters())) {
                LOG.info("Voters of the controller: {}", after.voters().nodes());
            }
            onChange.run();
        }
    }

    private static void logRevision(Configuration before, Configuration after) {
        for (Revision revision : after.since(before.revision())) {
            LOG.info(
                    "Configuration: revision {} by {}: {}",
                    revision.number(),
                    revision.author(),
                    revision.changes());
        }
    }

    private static void logDecision(@Nullable GroupRecord before, GroupRecord after) {
        if (before == null
                || !Objects.equals(before.master(), after.master())
                || !before.inSync().equals(after.inSync())) {
            LOG.info(
                    "Group {}: master {} in term {}, in sync {}",
                    after.group(),
                    after.master() == null ? "none" : after.master(),
                    after.term(),
                    after.inSync());
        }
    }

    @Override
    public void leaderStarted(long term) {
        LOG.info("Controller leader in term {}", term);
        isLeading = true;
        onChange.run();
    }

    @Override
    public void leaderStopped() {
        LOG.info("No longer controller leader");
        isLeading = false;
        onChange.run();
    }

    @Override
    public void saveSnapshot(Path directory) throws IOException {
        new SnapshotFiles(directory).write(applied);
    }

    @Override
    public void loadSnapshot(Path directory) throws IOException {
        Snapshot snapshot = new SnapshotFiles(directory).read();
        if (snapshot.index() > appliedIndex()) {
            database.replace(snapshot);
            applied = snapshot;
            onChange.run();
        }
    }

    @Override
    public void failed(WaystationException cause) {
        LOG.error("Controller voter stopped after an error; it will be reopened", cause);
        failure = cause;
        onChange.run();
    }
}
