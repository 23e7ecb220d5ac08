package io.waystation.migration.state;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;

import java.util.List;

/**
 * Where a topic's clients write and read. A switch and a rollback are the same move with different
 * targets. It is stored as an array, so that thousands fit in one document.
 *
 * @param target the side to which the topic last moved, or is moving
 * @param ordered whether the move has a barrier
 * @param forced whether the move ignores consumers that do not reach the target
 * @param sinceMs when the stage began; 0 if the topic has never moved
 * @param sourceQueues what has become of RocketMQ's queues since the topic settled at Waystation
 */
public record Placement(
        Side target,
        Stage stage,
        boolean ordered,
        boolean forced,
        long sinceMs,
        SourceQueues sourceQueues) {

    public static final Placement INITIAL =
            new Placement(Side.ROCKETMQ, Stage.SETTLED, false, false, 0);

    /** The stages of a move, in order. The names are stored, and part of the API. */
    public enum Stage {
        /** Consumers take up the target's queues or, before a barrier, release them. */
        PREPARING,
        /**
         * Producers write to the target, which consumers do not see yet. Only ordered moves have
         * it.
         */
        BARRIER,
        /** Producers write to the target, and consumers read both sides. */
        DRAINING,
        /** The former side was drained and idle. */
        SETTLED
    }

    /** Whether consumers get RocketMQ's queues of a switched topic. The ordinals are stored. */
    public enum SourceQueues {
        OFFERED,
        /** They are drained. They are offered again if a message arrives. */
        WITHDRAWN,
        /** They stay offered, because a consumer could not resume them after a withdrawal. */
        KEPT
    }

    public Placement(Side target, Stage stage, boolean ordered, boolean forced, long sinceMs) {
        this(target, stage, ordered, forced, sinceMs, SourceQueues.OFFERED);
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Placement read(JsonNode stored) {
        return new Placement(
                Side.valueOf(stored.required(0).asText()),
                Stage.valueOf(stored.required(1).asText()),
                stored.required(2).asBoolean(),
                stored.required(3).asBoolean(),
                stored.required(4).asLong(),
                SourceQueues.values()[stored.path(5).asInt()]);
    }

    /** The sixth element belongs to feature level 5, and is omitted while it is the default. */
    @JsonValue
    @SuppressWarnings("EnumOrdinal") // A name would not fit into the document's size limit.
    List<Object> stored() {
        List<Object> all = List.of(target, stage, ordered, forced, sinceMs, sourceQueues.ordinal());
        return sourceQueues == SourceQueues.OFFERED ? all.subList(0, 5) : all;
    }

    public Placement with(SourceQueues queues) {
        return new Placement(target, stage, ordered, forced, sinceMs, queues);
    }

    /** Returns whether another placement is the same stage of the same move. */
    boolean isSameStage(Placement other) {
        return with(other.sourceQueues).equals(other);
    }

    /**
     * Returns whether this is an earlier placement's stage, or a later one on its way to a side.
     */
    boolean isSameOrCloserTo(Side side, Placement earlier) {
        return isSameStage(earlier)
                || (target == side && earlier.target == side && stage.compareTo(earlier.stage) > 0);
    }

    public Side origin() {
        return target.other();
    }

    /** Returns the only side on which producers get queues. */
    public Side writer() {
        return stage == Stage.PREPARING ? origin() : target;
    }

    /** Returns whether a side may have messages that consumers must get at this stage. */
    public boolean reads(Side side) {
        return switch (stage) {
            case PREPARING, BARRIER -> side != target || !ordered;
            case DRAINING -> true;
            // Delayed messages and transactions can still arrive at RocketMQ.
            case SETTLED -> side == target || side == Side.ROCKETMQ;
        };
    }

    /** Returns whether consumers get the queues of a side. */
    public boolean offers(Side side) {
        return reads(side) && (side == Side.WAYSTATION || sourceQueues != SourceQueues.WITHDRAWN);
    }

    /** Returns whether the move has yet to open the target to both producers and consumers. */
    public boolean pending() {
        return stage == Stage.PREPARING || stage == Stage.BARRIER;
    }

    public boolean settledAt(Side side) {
        return target == side && stage == Stage.SETTLED;
    }

    public Placement next(long nowMs) {
        Stage next =
                switch (stage) {
                    case PREPARING -> ordered ? Stage.BARRIER : Stage.DRAINING;
                    case BARRIER -> Stage.DRAINING;
                    case DRAINING, SETTLED -> Stage.SETTLED;
                };
        return new Placement(target, next, ordered, forced, nowMs);
    }
}
