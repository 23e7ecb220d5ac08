package io.waystation.interop;

import org.apache.rocketmq.client.consumer.MessageSelector;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A sequence of operations on one topic and one consumer group, generated from a seed. */
record Scenario(int seed, Kind kind, int brokerGroups, boolean usesSql, List<Step> steps) {
    private static final int STEPS = 5;

    enum Kind {
        PUSH,
        ORDERLY,
        LITE_PULL,
        POP,
        ORDERED_POP
    }

    enum Step {
        SEND,
        DELAY,
        RETRY,
        EXPIRE,
        RESIZE,
        RESIZE_TO_LIMIT,
        RESET_TOPIC,
        RESET_QUEUE,
        SKIP_BACKLOG,
        RESTART,
        RECREATE
    }

    /**
     * Generates the scenario for a seed. Any ten consecutive seeds cover every combination of
     * consumer kind and cluster size (one or three broker groups).
     */
    static Scenario of(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Step> steps = new ArrayList<>(List.of(Step.SEND));
        random.ints(STEPS, 0, Step.values().length).forEach(i -> steps.add(Step.values()[i]));
        return new Scenario(
                seed,
                Kind.values()[seed % Kind.values().length],
                seed % 2 == 0 ? 1 : 3,
                random.nextBoolean(),
                steps);
    }

    boolean isPop() {
        return kind == Kind.POP || kind == Kind.ORDERED_POP;
    }

    boolean isOrdered() {
        return kind != Kind.PUSH && kind != Kind.POP;
    }

    MessageSelector selector() {
        return usesSql ? MessageSelector.bySql("TAGS = 'wanted'") : MessageSelector.byTag("wanted");
    }
}
