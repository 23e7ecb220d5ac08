package io.waystation.migration.state;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;

/**
 * Where a topic's clients write and read. A switch and a rollback are the same move with different
 * targets. It is stored as an array, so that thousands fit in one document.
 *
 * @param target the side to which the topic last moved, or is moving
 * @param ordered whether the move has a barrier
 * @param forced whether the move ignores consumers that do not reach the target
 * @param sinceMs when the stage began; 0 if the topic has never moved
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
@JsonPropertyOrder({"target", "stage", "ordered", "forced", "sinceMs"})
public record Placement(Side target, Stage stage, boolean ordered, boolean forced, long sinceMs) {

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

    public Side origin() {
        return target.other();
    }

    /** Returns the only side on which producers get queues. */
    public Side writer() {
        return stage == Stage.PREPARING ? origin() : target;
    }

    /** Returns whether consumers get the queues of a side. */
    public boolean reads(Side side) {
        return switch (stage) {
            case PREPARING, BARRIER -> side != target || !ordered;
            case DRAINING -> true;
            // RocketMQ stays readable, because its timers and transactions cannot be counted by
            // topic.
            case SETTLED -> side == target || side == Side.ROCKETMQ;
        };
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
