package io.waystation.broker.group.retention;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The messages that retention would delete if nothing could be undeleted. Used on the group's
 * executor.
 */
final class KeptForUndelete {
    private final QueueCutter queues;
    private final Function<Cutoffs, Cuts> inTurns;
    private final Map<Long, Long> firstOffsets = new HashMap<>();

    KeptForUndelete(QueueCutter queues) {
        this.queues = queues;
        inTurns = queues.inTurns();
    }

    /** Returns the offset before which a queue's messages are kept only for an undelete. */
    long endOffset(long queue) {
        return firstOffsets.getOrDefault(queue, 0L);
    }

    void update(Cutoffs withoutUndelete) {
        Cuts cuts = queues.cutOthers(withoutUndelete, inTurns.apply(withoutUndelete));
        firstOffsets
                .keySet()
                .removeIf(queue -> !cuts.postponed.get((int) (queue >>> Integer.SIZE)));
        cuts.firstOffsets.forEach((queue, offset) -> firstOffsets.merge(queue, offset, Math::max));
    }

    void clear() {
        firstOffsets.clear();
    }
}
