package io.waystation.broker.stats;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/** The request counters that RocketMQ's dashboard and exporter read. Thread-safe. */
final class RequestStatistics {
    private final Series found = new Series();
    private final Series missed = new Series();
    private final Series fetches = new Series();
    private final LongAdder sentBytes = new LongAdder();
    private final LongAccumulator slowestSendMs = new LongAccumulator(Math::max, 0);
    private final List<Bucket> sendTimes =
            List.of(
                    new Bucket("<=0ms", 1),
                    new Bucket("0~10ms", 10),
                    new Bucket("10~50ms", 50),
                    new Bucket("50~100ms", 100),
                    new Bucket("100~200ms", 200),
                    new Bucket("200~500ms", 500),
                    new Bucket("500ms~1s", 1_000),
                    new Bucket("1~2s", 2_000),
                    new Bucket("2~3s", 3_000),
                    new Bucket("3~4s", 4_000),
                    new Bucket("4~5s", 5_000),
                    new Bucket("5~10s", 10_000),
                    new Bucket("10s~", Long.MAX_VALUE));

    private record Bucket(String label, long belowMs, Series count) {
        Bucket(String label, long belowMs) {
            this(label, belowMs, new Series());
        }
    }

    void sent(long bytes, long durationNs) {
        long durationMs = TimeUnit.NANOSECONDS.toMillis(durationNs);
        sentBytes.add(bytes);
        slowestSendMs.accumulate(durationMs);
        for (Bucket bucket : sendTimes) {
            if (durationMs < bucket.belowMs) {
                bucket.count.add(1);
                return;
            }
        }
    }

    void fetched(boolean hasMessages) {
        fetches.add(1);
        (hasMessages ? found : missed).add(1);
    }

    void tick() {
        found.tick();
        missed.tick();
        fetches.tick();
        sendTimes.forEach(bucket -> bucket.count.tick());
    }

    void addTo(Map<String, String> table, long sentMessages) {
        table.put("getFoundTps", found.rates());
        table.put("getMissTps", missed.rates());
        table.put("getTotalTps", fetches.rates());
        table.put("putMessageSizeTotal", sentBytes.toString());
        table.put(
                "putMessageAverageSize",
                Double.toString(sentBytes.doubleValue() / Math.max(1, sentMessages)));
        table.put("putMessageEntireTimeMax", slowestSendMs.toString());
        table.put(
                "putMessageDistributeTime",
                sendTimes.stream()
                        .map(bucket -> "[" + bucket.label + "]:" + bucket.count.lastMinute())
                        .collect(Collectors.joining(" ")));
    }
}
