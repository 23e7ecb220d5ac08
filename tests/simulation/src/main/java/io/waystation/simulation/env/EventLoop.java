package io.waystation.simulation.env;

import io.waystation.spi.Check;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * A deterministic event loop in virtual time. It runs events on the caller's thread in time order,
 * and simultaneous events in submission order.
 */
public final class EventLoop {
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::timeNs).thenComparingLong(Event::number));
    private long nowNs;
    private long count;

    private record Event(long timeNs, long number, Runnable task) {}

    public long nowNs() {
        return nowNs;
    }

    /** Schedules a task to run after the given delay. */
    public void after(long delayNs, Runnable task) {
        Check.that(delayNs >= 0, "negative delay %s", delayNs);
        events.add(new Event(nowNs + delayNs, count++, task));
    }

    /**
     * Runs all events up to the given time, including those that they schedule, and then advances
     * the clock to that time.
     */
    public void runUntil(long timeNs) {
        while (!events.isEmpty() && events.element().timeNs() <= timeNs) {
            runNext();
        }
        nowNs = Math.max(nowNs, timeNs);
    }

    private void runNext() {
        Event event = events.remove();
        nowNs = event.timeNs();
        event.task().run();
    }
}
