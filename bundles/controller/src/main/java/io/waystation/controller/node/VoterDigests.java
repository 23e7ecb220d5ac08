package io.waystation.controller.node;

import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.RecordCodec;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * Exchanges digests of the controller's state between voters. Voters that have applied the same
 * commands must have the same digest. Only one thread at a time may call {@link #compare}.
 */
final class VoterDigests implements ChannelListener, AutoCloseable {
    private static final String CHANNEL = "voter-digests";

    /**
     * The number of consecutive comparisons after which a follower counts as diverged if its
     * applied index is still ahead of a majority of the voters. Such a follower has presumably
     * applied commands that the cluster has lost, and would skip the new commands at the same log
     * indexes.
     */
    private static final int TIMES_AHEAD_MAX = 20;

    private final Map<NodeId, Digest> received = new ConcurrentHashMap<>();
    private final NodeChannel channel;
    private @Nullable Snapshot digested;
    private int timesAhead;
    private Digest own = new Digest(0, 0, 0);

    /**
     * The message that carries a voter's state digest. It is encoded as an int8 format version (1),
     * followed by each component as a big-endian int64. A release that encodes the controller state
     * differently must use another format version.
     *
     * @param recovery the {@linkplain VoterSet#recovery recovery id}, which identifies the Raft
     *     log, because each recovery starts a new one
     * @param index the index of the last applied command
     */
    record Digest(long recovery, long index, long checksum) {
        private static final byte VERSION = 1;
        private static final int LENGTH = 1 + 3 * Long.BYTES;

        static Digest of(Snapshot applied) {
            CRC32C checksum = new CRC32C();
            checksum.update(RecordCodec.encode(applied.index(), applied.state()));
            return new Digest(
                    applied.state().voters().recovery(), applied.index(), checksum.getValue());
        }

        static @Nullable Digest decode(ByteBuffer in) {
            return in.remaining() == LENGTH && in.get() == VERSION
                    ? new Digest(in.getLong(), in.getLong(), in.getLong())
                    : null;
        }

        ByteBuffer encode() {
            return ByteBuffer.allocate(LENGTH)
                    .put(VERSION)
                    .putLong(recovery)
                    .putLong(index)
                    .putLong(checksum)
                    .flip();
        }

        boolean contradicts(Digest other) {
            return recovery == other.recovery && index == other.index && checksum != other.checksum;
        }
    }

    /**
     * The result of comparing this voter's state digest with those of the other voters.
     *
     * @param differing the voters that have a different state at the same log index
     * @param isOutvoted whether a majority of all voters agrees on one state that differs from this
     *     voter's
     */
    record Comparison(Set<NodeId> differing, boolean isOutvoted) {}

    VoterDigests(NodeTransport transport) {
        channel = transport.open(CHANNEL, this);
    }

    /** Sends this voter's digest to the others, and compares it with their latest ones. */
    Comparison compare(NodeId self, Snapshot applied, boolean isFollower) {
        if (!applied.equals(digested)) {
            own = Digest.of(applied);
            digested = applied;
            timesAhead = 0;
        }
        Set<NodeId> voters = applied.state().voters().nodes();
        Map<NodeId, Digest> differing = new TreeMap<>();
        Map<NodeId, Digest> behind = new TreeMap<>();
        for (NodeId voter : voters) {
            if (!voter.equals(self)) {
                channel.send(voter, own.encode());
                Digest theirs = received.getOrDefault(voter, own);
                if (theirs.contradicts(own)) {
                    differing.put(voter, theirs);
                } else if (theirs.recovery == own.recovery && theirs.index < own.index) {
                    behind.put(voter, theirs);
                }
            }
        }
        int majority = VoterSet.majority(voters.size());
        timesAhead = isFollower && agree(behind.values(), majority) ? timesAhead + 1 : 0;
        return timesAhead >= TIMES_AHEAD_MAX
                ? new Comparison(behind.keySet(), true)
                : new Comparison(differing.keySet(), agree(differing.values(), majority));
    }

    private static boolean agree(Collection<Digest> digests, int majority) {
        return digests.stream().anyMatch(each -> Collections.frequency(digests, each) >= majority);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        Digest digest = Digest.decode(message);
        if (digest != null) {
            received.put(from, digest);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        received.remove(peer);
    }

    @Override
    public void close() {
        channel.close();
    }
}
