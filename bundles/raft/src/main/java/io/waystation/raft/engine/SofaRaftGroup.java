package io.waystation.raft.engine;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.raft.ProposalListener;
import io.waystation.raft.RaftGroup;
import io.waystation.raft.RaftGroupOptions;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.raft.RaftStateMachine;
import io.waystation.raft.rpc.PeerIds;
import io.waystation.raft.rpc.VoteGate;
import io.waystation.raft.storage.CommandCodec;
import io.waystation.raft.storage.LogMetaVotes;
import io.waystation.raft.storage.MemberNumber;
import io.waystation.raft.storage.MessageLogStorage;
import io.waystation.raft.storage.StoreFrames;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * A Raft member that owns its log. It connects the store, the snapshot storage and the state
 * machine to SOFAJRaft.
 */
final class SofaRaftGroup implements RaftGroup {
    private final RaftGroupOptions options;
    private final GroupStore store;
    private final StateMachineBridge machine;
    private final SofaMember member;
    private final AtomicInteger inFlight = new AtomicInteger();

    /**
     * Starts a member.
     *
     * @param store the member's exclusive store, which is closed with the member
     */
    SofaRaftGroup(
            RaftGroupOptions options,
            RaftStateMachine userMachine,
            NodeTransport transport,
            GroupStore store,
            long recoveryWaitMs) {
        this.options = options;
        this.store = store;
        StoreFrames frames = new StoreFrames(store);
        this.machine =
                new StateMachineBridge(options.name(), options.self().node(), userMachine, frames);
        String snapshots = options.directory().resolve("snapshots").toString();
        RaftOptions withFsync = new RaftOptions();
        withFsync.setSyncMeta(true);
        MessageLog log = store.log();
        LogMetaVotes votes = new LogMetaVotes(log.meta());
        MemberNumber.save(log.meta(), Term.NONE, options.self().number());
        this.member =
                new SofaMember(
                        new SofaMember.Setup(
                                options.name(),
                                options.self(),
                                new Configuration(
                                        options.founders().stream().map(PeerIds::of).toList()),
                                options.times(),
                                snapshots,
                                0,
                                null,
                                new VoteGate(
                                        options.name(),
                                        votes.hasStoredTerm(),
                                        recoveryWaitMs,
                                        System::nanoTime)),
                        new GroupServices(
                                new MessageLogStorage(log, new CommandCodec(), frames),
                                votes,
                                new LocalSnapshotStorage(snapshots, null, withFsync)),
                        machine,
                        transport);
    }

    @Override
    public void propose(ByteBuffer command, ProposalListener done) {
        if (command.remaining() > COMMAND_BYTES_MAX) {
            String reason = "A command has " + command.remaining() + " bytes";
            Proposal.refuse(done, Category.ERROR, reason);
        } else if (!machine.isLeading()) {
            Proposal.refuse(done, Category.RETRY, "This node is not the leader");
        } else if (inFlight.incrementAndGet() > SofaMember.PROPOSALS_MAX) {
            inFlight.decrementAndGet();
            String reason = SofaMember.PROPOSALS_MAX + " commands are in flight";
            Proposal.refuse(done, Category.RETRY, reason);
        } else {
            member.apply(
                    command,
                    new Proposal((index, failure) -> onProposalComplete(done, index, failure)),
                    -1);
        }
    }

    private void onProposalComplete(
            ProposalListener done, long index, @Nullable WaystationException failure) {
        inFlight.decrementAndGet();
        done.done(index, failure);
    }

    @Override
    public boolean isLeader() {
        return machine.isLeading();
    }

    @Override
    public @Nullable NodeId leader() {
        return machine.leader();
    }

    @Override
    public Set<NodeId> replicatedTo(long index) {
        RaftMember self = options.self();
        return isLeader()
                ? member.changes()
                        .current()
                        .all()
                        .filter(each -> each.equals(self) || member.matchIndex(each) >= index)
                        .map(RaftMember::node)
                        .collect(Collectors.toSet())
                : Set.of();
    }

    @Override
    public @Nullable RaftMembers members() {
        return isLeader() ? member.changes().members() : null;
    }

    @Override
    public void changeMembers(RaftMembers members) {
        member.changes().change(members);
    }

    @Override
    public void handOver() {
        boolean _ = member.handOver(null);
    }

    @Override
    public void reportEmpty(NodeId node) {
        member.reportEmpty(node);
    }

    @Override
    public void close() {
        member.close();
        store.close();
    }
}
