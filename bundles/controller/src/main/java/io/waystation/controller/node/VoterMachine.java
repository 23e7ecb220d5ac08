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
 * Applies the voters' common log to the database, each command once. Called on the Raft group's
 * thread; what it has come to is read on any.
 */
final class VoterMachine implements RaftStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(VoterMachine.class);

    private final ControllerDatabase database;
    private final Runnable changed;
    private volatile Snapshot applied;
    private volatile boolean isLeading;
    private volatile @Nullable RuntimeException failure;

    /**
     * @param changed called when there is a new state, or another leader; must not block
     */
    VoterMachine(ControllerDatabase database, Runnable changed) {
        this.database = database;
        this.changed = changed;
        this.applied = database.applied();
    }

    ControllerState state() {
        return applied.state();
    }

    /** Returns the state together with its index. */
    Snapshot applied() {
        return applied;
    }

    /** Of the last command that was carried out. Any thread. */
    long appliedIndex() {
        return applied.index();
    }

    boolean isLeading() {
        return isLeading && !hasFailed();
    }

    /** Whether this voter can apply nothing any more: then it takes no part. */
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
            changed.run();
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
        changed.run();
    }

    @Override
    public void leaderStopped() {
        LOG.info("No longer controller leader");
        isLeading = false;
        changed.run();
    }

    @Override
    public void saveSnapshot(Path folder) throws IOException {
        new SnapshotFiles(folder).write(applied);
    }

    @Override
    public void loadSnapshot(Path folder) throws IOException {
        Snapshot snapshot = new SnapshotFiles(folder).read();
        if (snapshot.index() > appliedIndex()) {
            database.replace(snapshot);
            applied = snapshot;
            changed.run();
        }
    }

    @Override
    public void failed(WaystationException cause) {
        LOG.error("Controller voter stopped after an error; it will be reopened", cause);
        failure = cause;
        changed.run();
    }
}
