package io.waystation.simulation;

import io.waystation.internal.store.GroupStore;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedClock;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.simulation.replication.CommittedLog;
import io.waystation.simulation.store.DiskBehaviour;
import io.waystation.simulation.store.SimulatedStores;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Replays a committed log into an empty broker group, to compute the state that the simulated group
 * should have.
 */
final class Replay implements ReplicationStrategy {
    private static final long REPLAY_TIME_NS = 1_000_000_000;

    @Override
    public String name() {
        return "replay";
    }

    static ObservedGroupState of(CommittedLog committed, Collection<Long> queues) {
        EventLoop loop = new EventLoop();
        SimulatedStores stores =
                new SimulatedStores(DiskBehaviour.IMMEDIATE, (index, record) -> {});
        GroupStore store = stores.open(Incarnation.GROUP, Path.of("replay"));
        List<LogFrame> frames = new ArrayList<>();
        for (long index = 1; index <= committed.lastIndex(); index++) {
            frames.add(committed.frame(index));
        }
        store.log().append(frames, () -> {});
        SimulatedEnvironment environment =
                new SimulatedEnvironment(loop, new SimulatedClock(loop), new SplittableRandom(0));
        Incarnation incarnation = new Incarnation(environment, store, Incarnation.Listener.NONE);
        incarnation.attach(new Replay());
        loop.runUntil(REPLAY_TIME_NS);
        return ObservedGroupState.of(incarnation, queues);
    }

    @Override
    public Replica open(ReplicaContext context) {
        return new Replica() {
            @Override
            public void start() {
                context.listener().onSlave(Term.NONE, null);
                context.listener().onCommitted(context.log().bounds().lastIndex());
            }

            @Override
            public void propose(Term term, BatchRecord record) {
                throw new IllegalStateException("proposed in a replay");
            }

            @Override
            public void receive(NodeId from, ByteBuffer message) {
                throw new IllegalStateException("received in a replay");
            }

            @Override
            public void close() {
                // There is nothing to close, because this replica holds no resources.
            }
        };
    }
}
