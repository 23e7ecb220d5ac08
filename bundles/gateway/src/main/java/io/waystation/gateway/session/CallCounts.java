package io.waystation.gateway.session;

import io.waystation.spi.management.PluginMetric;
import io.waystation.spi.protocol.ProtocolException;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts one protocol's calls by operation and outcome. Thread-safe. */
public final class CallCounts {
    private final Map<String, LongAdder> calls = new ConcurrentHashMap<>();
    private final Map<ProtocolException.Reason, LongAdder> failures = new ConcurrentHashMap<>();

    public void called(String operation) {
        calls.computeIfAbsent(operation, _ -> new LongAdder()).increment();
    }

    public void failed(ProtocolException.Reason reason) {
        failures.computeIfAbsent(reason, _ -> new LongAdder()).increment();
    }

    /** Returns the counters as metrics of the given protocol. */
    public List<PluginMetric> metrics(String protocol) {
        List<PluginMetric> all = new ArrayList<>();
        calls.forEach((operation, count) ->
                all.add(
                        new PluginMetric(
                                "protocol_calls_total",
                                "Calls that clients of a protocol plugin have made.",
                                Map.of("protocol", protocol, "operation", operation),
                                count.doubleValue())));
        failures.forEach((reason, count) ->
                all.add(
                        new PluginMetric(
                                "protocol_failures_total",
                                "Calls of a protocol plugin's clients that have failed.",
                                Map.of(
                                        "protocol",
                                        protocol,
                                        "reason",
                                        reason.name().toLowerCase(Locale.ROOT)),
                                count.doubleValue())));
        return all;
    }
}
