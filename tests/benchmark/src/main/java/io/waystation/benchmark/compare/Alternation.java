package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Lets two sides take turns. The order is AB, BA, AB and so on, so that a drift favors neither. */
record Alternation(Contender a, Contender b) {
    private static final Duration WARM_UP_TURN = Duration.ofMillis(500);

    /** One side in one mode. */
    interface Contender {
        Workload workload();

        /** Runs one turn of the workload and takes its cost. */
        Turn measure(Duration length) throws Exception;

        /** Waits until the servers' background writes have ended. */
        void settle() throws Exception;
    }

    /** Runs unmeasured rounds without pauses: at least one, which opens the connections. */
    void warmUp(BooleanSupplier isWarm) throws Exception {
        do {
            for (Workload workload : List.of(a.workload(), b.workload())) {
                workload.prepare(WARM_UP_TURN);
                workload.run(WARM_UP_TURN);
                workload.cleanUp();
            }
        } while (!isWarm.getAsBoolean());
        a.settle();
        b.settle();
    }

    List<Round> measure(int count, Duration length, Consumer<Round> progress) throws Exception {
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            boolean isAFirst = i % 2 == 0;
            Contender leader = isAFirst ? a : b;
            Contender follower = isAFirst ? b : a;
            Turn first = turn(leader, length);
            leader.settle();
            // The follower leads the next round, so its background writes delay only itself.
            Turn second = turn(follower, length);
            if (i == count - 1) {
                follower.settle();
            }
            rounds.add(isAFirst ? new Round(first, second) : new Round(second, first));
            progress.accept(rounds.getLast());
        }
        return rounds;
    }

    private static Turn turn(Contender side, Duration length) throws Exception {
        if (side.workload().prepare(length)) {
            side.settle();
        }
        Turn turn = side.measure(length);
        side.workload().cleanUp();
        return turn;
    }
}
