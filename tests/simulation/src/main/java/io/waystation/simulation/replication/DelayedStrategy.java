package io.waystation.simulation.replication;

import io.waystation.simulation.env.EventLoop;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A single-replica test strategy that randomly imitates the behavior of a replicated group. Commits
 * arrive late and in batches, and the replica loses mastership and regains it in a new term. After
 * losing mastership, its uncommitted log entries may be truncated fully or partly, committed late,
 * or replaced by another master's records.
 */
public final class DelayedStrategy implements ReplicationStrategy {
    private final EventLoop loop;
    private final RandomGenerator random;
    private final CommittedLog committed;
    private final OtherMaster otherMaster;
    private final FaultRates faultRates;
    private final Runnable whenRefused;
    private final List<Replica> open = new ArrayList<>();

    /**
     * The frequency of injected faults.
     *
     * @param losesMastership whether the replica ever loses its mastership
     * @param proposalRefusedOneIn on average, one in this many proposals is refused
     */
    public record FaultRates(boolean losesMastership, int proposalRefusedOneIn) {
        /** Frequent mastership changes and occasional refused proposals. */
        public static final FaultRates FAULTY = new FaultRates(true, 100);

        /** No mastership changes and practically no refused proposals. */
        public static final FaultRates STABLE = new FaultRates(false, Integer.MAX_VALUE);
    }

    /**
     * Creates the strategy.
     *
     * @param committed the reference log, to which this strategy adds the frames that it commits
     * @param otherMaster writes records while this replica is not master
     * @param whenRefused runs whenever a proposal is refused
     */
    public DelayedStrategy(
            EventLoop loop,
            RandomGenerator random,
            CommittedLog committed,
            OtherMaster otherMaster,
            FaultRates faultRates,
            Runnable whenRefused) {
        this.loop = loop;
        this.random = random;
        this.committed = committed;
        this.otherMaster = otherMaster;
        this.faultRates = faultRates;
        this.whenRefused = whenRefused;
    }

    @Override
    public String name() {
        return "delayed";
    }

    @Override
    public Replica open(ReplicaContext context) {
        Replica replica =
                new DelayedReplica(
                        context, loop, random, committed, otherMaster, faultRates, whenRefused);
        open.add(replica);
        return replica;
    }

    /** Closes all replicas of this strategy because their node has crashed. */
    public void crash() {
        open.forEach(Replica::close);
    }
}
