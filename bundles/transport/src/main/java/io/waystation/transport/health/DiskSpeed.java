package io.waystation.transport.health;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node's assessment of its own disk, which it appends to its health messages. Nodes of earlier
 * releases ignore it and send none.
 *
 * @param latencyMs the mean fsync latency of the last six seconds
 */
record DiskSpeed(State state, long latencyMs) {
    static final int BYTES = 1 + Long.BYTES;

    /** The latency from which an fsync is slow. */
    static final long SLOW_MS = 250;

    /** How many times faster a disk must be to count as better. */
    private static final int BETTER_FACTOR = 4;

    /** The condition of a disk. */
    enum State {
        NORMAL(0),
        SLOW(1),

        /** The disk was slow, and has not been fast for long enough to be trusted. */
        RECOVERING(2);

        private final byte code;

        State(int code) {
            this.code = (byte) code;
        }
    }

    boolean isNormal() {
        return state == State.NORMAL;
    }

    /** Returns whether the other disk is slow now, and this one is measurably better. */
    boolean isBetterThan(DiskSpeed other) {
        return other.state == State.SLOW
                && isNormal()
                && latencyMs < SLOW_MS
                && latencyMs * BETTER_FACTOR <= other.latencyMs;
    }

    ByteBuffer writeTo(ByteBuffer message) {
        return message.put(state.code).putLong(latencyMs);
    }

    /**
     * Reads an assessment; empty if the message has none, or one that this release does not know.
     */
    static Optional<DiskSpeed> readFrom(ByteBuffer message) {
        if (message.remaining() < BYTES) {
            return Optional.empty();
        }
        byte code = message.get();
        long latencyMs = message.getLong();
        return Stream.of(State.values())
                .filter(state -> state.code == code)
                .findFirst()
                .map(state -> new DiskSpeed(state, latencyMs));
    }
}
