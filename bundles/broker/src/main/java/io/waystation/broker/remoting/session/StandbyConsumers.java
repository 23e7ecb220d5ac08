package io.waystation.broker.remoting.session;

import io.waystation.wire.net.RemotingChannel;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the members of a consumer group that tried to consume while this broker served only the
 * members in another zone. When their own zone is served again, they resume at the offset that the
 * other zone committed, and their commits of older offsets are ignored. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class StandbyConsumers {
    private static final int ENTRIES_MAX = 100_000;
    private static final long ON_STANDBY = -1;

    /**
     * The state of each connection and queue. The value is {@link #ON_STANDBY} while the member's
     * zone is not being served. Afterwards it is the offset at which the member resumes, and is
     * kept until the member commits that offset or a later one.
     */
    private final Map<Key, Long> resumeOffsets = new ConcurrentHashMap<>();

    private record Key(RemotingChannel channel, long queue) {}

    public boolean isEmpty() {
        return resumeOffsets.isEmpty();
    }

    public void markStandby(RemotingChannel channel, long queue) {
        if (resumeOffsets.size() < ENTRIES_MAX) {
            resumeOffsets.put(new Key(channel, queue), ON_STANDBY);
        }
    }

    /**
     * Returns the offset at which a member resumes once its zone is being served.
     *
     * @param from the offset that the member requested
     * @param committed the group's committed offset in the queue; negative if there is none
     */
    public long resumeOffset(RemotingChannel channel, long queue, long from, long committed) {
        Key key = new Key(channel, queue);
        if (resumeOffsets.getOrDefault(key, from) != ON_STANDBY) {
            return from;
        }
        if (committed <= from) {
            resumeOffsets.remove(key);
            return from;
        }
        resumeOffsets.put(key, committed);
        return committed;
    }

    /**
     * Returns whether a member's offset commit should be applied. It is ignored while the member is
     * on standby, and afterwards if it is below the offset at which the member resumed.
     */
    boolean mayCommit(RemotingChannel channel, long queue, long offset) {
        if (isEmpty()) {
            return true;
        }
        Key key = new Key(channel, queue);
        Long first = resumeOffsets.get(key);
        if (first == null) {
            return true;
        }
        if (first == ON_STANDBY || offset < first) {
            return false;
        }
        resumeOffsets.remove(key);
        return true;
    }

    void forget(RemotingChannel channel) {
        resumeOffsets.keySet().removeIf(key -> key.channel == channel);
    }
}
