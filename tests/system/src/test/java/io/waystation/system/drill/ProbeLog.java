package io.waystation.system.drill;

import static io.waystation.system.drill.SwitchedCluster.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What the clients of one topic in a {@code FailoverProbe} have printed. Times are epoch
 * milliseconds.
 */
record ProbeLog(Path file, String version, String topic) {
    /** Waits until the clients run, and returns when they started. */
    long awaitStart() {
        return Collections.max(
                await().until(() -> events("started"), all -> !all.isEmpty()).values());
    }

    /**
     * Waits until a plain and an ordered send are acknowledged after {@code afterMs}, and until the
     * consumer has received all messages acknowledged by then.
     */
    void awaitDelivery(long afterMs) throws IOException {
        await().until(() ->
                !times("sent", afterMs).isEmpty() && !times("ordered-sent", afterMs).isEmpty());
        Map<String, Long> sent = new HashMap<>(events("sent"));
        sent.putAll(events("ordered-sent"));
        await().until(() -> events("received").keySet().containsAll(sent.keySet()));
    }

    long longestGapMs(String event, long startMs) throws IOException {
        long longest = 0;
        long previous = startMs;
        for (long ms : times(event, startMs)) {
            longest = Math.max(longest, ms - previous);
            previous = ms;
        }
        return longest;
    }

    /** Returns the times of an event after {@code startMs}, in order. */
    List<Long> times(String event, long startMs) throws IOException {
        return events(event).values().stream().filter(ms -> ms > startMs).sorted().toList();
    }

    private Map<String, Long> events(String event) throws IOException {
        String prefix = topic + " " + event + " ";
        // The last line may be incomplete.
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(prefix) && line.endsWith(" ms"))
                .map(line -> line.split(" ", -1))
                .collect(
                        Collectors.toMap(
                                words -> words[2], words -> Long.parseLong(words[3]), Math::min));
    }
}
