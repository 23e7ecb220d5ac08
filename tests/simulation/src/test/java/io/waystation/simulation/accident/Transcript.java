package io.waystation.simulation.accident;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Records the events and node log lines of a scenario run, with timestamps relative to the start of
 * the run. Thread-safe.
 */
final class Transcript {
    private static final int LOG_LINES_MAX = 50_000;

    private final long startNs = System.nanoTime();
    private final List<String> events = new ArrayList<>();
    private final List<String> all = new ArrayList<>();
    private String lastEvent = "";

    /**
     * Records a scenario step or an operator action, unless it is identical to the previously
     * recorded event.
     */
    synchronized void note(String event) {
        if (!event.equals(lastEvent)) {
            lastEvent = event;
            events.add(stamped(event));
            all.add(stamped("== " + event));
        }
    }

    synchronized void log(String node, String line) {
        if (all.size() < LOG_LINES_MAX) {
            all.add(stamped(node + " " + line));
        }
    }

    private String stamped(String line) {
        return String.format(Locale.ROOT, "%7.3f %s", (System.nanoTime() - startNs) / 1e9, line);
    }

    synchronized String events() {
        return String.join("\n", events);
    }

    synchronized List<String> eventsAndLogs() {
        return List.copyOf(all);
    }
}
