package io.waystation.replication.masterslave;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.replication.masterslave.Message.Append;
import io.waystation.replication.masterslave.Message.Rebuild;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.ReplicaContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Sends a master's frames and heartbeats to its slaves. Confined to the group's executor. */
final class FollowerFeed {
    private static final int MESSAGE_BYTES = 256 << 10;

    private final ReplicaContext context;
    private final LocalLog log;
    private final Term term;
    private final LongSupplier committedIndex;

    FollowerFeed(ReplicaContext context, LocalLog log, Term term, LongSupplier committedIndex) {
        this.context = context;
        this.log = log;
        this.term = term;
        this.committedIndex = committedIndex;
    }

    /**
     * Like {@link #sendPending}, just after an append. A slave that lacks only the new frames gets
     * them without a read from the log, which would copy them.
     */
    void sendAppended(Follower follower, List<LogFrame> appended) {
        if (!isReady(follower) || follower.nextIndex() != appended.getFirst().index()) {
            sendPending(follower);
        } else if (send(follower, appended)) {
            follower.sent(appended);
        }
    }

    /** Sends the slave the frames that it lacks, as far as its in-flight window allows. */
    void sendPending(Follower follower) {
        long last = log.lastIndex();
        while (isReady(follower) && follower.nextIndex() <= last) {
            if (log.isTrimmed(follower.nextIndex())) {
                sendRebuild(follower);
                return;
            }
            List<LogFrame> frames = framesFrom(follower.nextIndex(), last);
            if (frames.isEmpty() || !send(follower, frames)) {
                return;
            }
            follower.sent(frames);
        }
    }

    void sendHeartbeat(Follower follower) {
        send(follower, List.of());
    }

    /** Notifies a slave that the log no longer has the frames that it lacks. */
    void sendRebuild(Follower follower) {
        send(follower.node(), new Rebuild(term, follower.session()));
    }

    private static boolean isReady(Follower follower) {
        return follower.isFollowing() && follower.hasWindowSpace();
    }

    /**
     * Returns as many frames as fit into one message, but at least one. The list is empty if the
     * first frame is trimmed or damaged.
     */
    private List<LogFrame> framesFrom(long index, long last) {
        List<LogFrame> frames = new ArrayList<>();
        int bytes = 0;
        LogFrame frame = intactFrame(index);
        while (frame != null
                && (frames.isEmpty() || bytes + frame.payload().remaining() <= MESSAGE_BYTES)) {
            frames.add(frame);
            bytes += frame.payload().remaining();
            frame = frame.index() < last ? intactFrame(frame.index() + 1) : null;
        }
        return frames;
    }

    /**
     * Returns a frame, or null if it is missing or damaged. Damage then stalls only one slave's
     * catch-up instead of stopping this master, and the store reports it.
     */
    private @Nullable LogFrame intactFrame(long index) {
        try {
            return log.read(index);
        } catch (StoreDamagedException recorded) {
            return null;
        }
    }

    private boolean send(Follower follower, List<LogFrame> frames) {
        return send(
                follower.node(),
                new Append(
                        term,
                        follower.session(),
                        follower.nextIndex() - 1,
                        committedIndex.getAsLong(),
                        frames));
    }

    private boolean send(NodeId to, Message message) {
        return context.ports().transport().send(to, message.encode());
    }
}
