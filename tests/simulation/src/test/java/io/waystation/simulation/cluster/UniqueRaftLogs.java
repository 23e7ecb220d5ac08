package io.waystation.simulation.cluster;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.raft.RaftLog;
import io.waystation.raft.RaftLogListener;
import io.waystation.raft.RaftLogOptions;
import io.waystation.raft.RaftLogs;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.Term;
import io.waystation.spi.log.MessageLog;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import java.util.Map;
import java.util.OptionalInt;

/**
 * Gives the Raft groups of each {@link MemoryNetwork} their own names. Concurrent tests use the
 * same node and group names, but SOFAJRaft allows only one such member in a process. Thread-safe.
 */
final class UniqueRaftLogs implements RaftLogs {
    private final RaftLogs real;
    private final String suffix;

    UniqueRaftLogs(NodeTransport transport, long recoveryWaitMs) {
        real = new SofaRaftGroups(transport, new LmdbGroupStoreProvider(Map.of()), recoveryWaitMs);
        suffix = "-" + MemoryNetwork.numberOf(transport);
    }

    @Override
    public OptionalInt memberNumber(MessageLog log, Term baseTerm) {
        return real.memberNumber(log, baseTerm);
    }

    @Override
    public boolean hasVoted(MessageLog log) {
        return real.hasVoted(log);
    }

    @Override
    public RaftLog open(RaftLogOptions options, RaftLogListener listener) {
        return real.open(
                new RaftLogOptions(
                        options.name() + suffix,
                        options.self(),
                        options.voters(),
                        options.baseTerm(),
                        options.committedIndex(),
                        options.log(),
                        options.times()),
                listener);
    }
}
