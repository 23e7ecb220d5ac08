package io.waystation.benchmark.load;

import java.time.Duration;

/** Sizes each backlog by the rate of the previous turn, so that a turn lasts about as asked. */
public final class Backlog {
    private static final int MIN = 16;

    private final Bodies bodies;
    private final int min;
    private double perSecond;
    private int size;

    /** Consumes a given number of messages. */
    public interface Drain {
        Outcome consume(int count) throws Exception;
    }

    public Backlog(Bodies bodies) {
        this(bodies, MIN);
    }

    /** With many consumers, a turn below the given size would measure only their start. */
    public Backlog(Bodies bodies, int min) {
        this.bodies = bodies;
        this.min = min;
        perSecond = bodies.transactionSize();
    }

    /** Chooses the size for the next turn, and returns it. */
    public int resize(Duration length) {
        size = Math.clamp((long) (perSecond * length.toMillis() / 1_000), min, bodies.backlogMax());
        return size;
    }

    public int size() {
        return size;
    }

    public Outcome drain(Drain drain) throws Exception {
        Outcome outcome = drain.consume(size);
        perSecond = size / outcome.seconds();
        return outcome;
    }
}
