package io.waystation.broker.stats;

import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Counts messages in and out, since the node started. Thread-safe. */
public final class Traffic {
    /** How often {@link #tick} is to be called. */
    public static final int TICK_S = 10;

    /** Topics, and topics of consumer groups, that are counted apart. */
    private static final int SERIES_MAX = 100_000;

    private static final double US_PER_MS = 1_000;

    private final NodeClock clock;
    private final ZoneTraffic zones;
    private final Series in = new Series();
    private final Series out = new Series();
    private final Series waitedUs = new Series();
    private final LatencyHistogram sendLatencies = new LatencyHistogram();
    private final Map<String, Series> inByTopic = new ConcurrentHashMap<>();
    private final Map<String, Series> outByReader = new ConcurrentHashMap<>();
    private volatile Days days;

    /**
     * Totals at the beginning of days.
     *
     * @param in until this morning
     * @param inBefore until yesterday morning
     */
    public record Days(LocalDate today, long in, long inBefore, long out, long outBefore) {}

    public Traffic(NodeClock clock, ZoneTraffic zones) {
        this.clock = clock;
        this.zones = zones;
        days = new Days(today(), 0, 0, 0, 0);
    }

    private LocalDate today() {
        return LocalDate.ofInstant(Instant.ofEpochMilli(clock.wallMs()), ZoneId.systemDefault());
    }

    /**
     * @param waitedNs from the request to its acknowledgement
     */
    public void stored(String topic, int messages, long waitedNs) {
        in.add(messages);
        sendLatencies.record(waitedNs);
        waitedUs.add(TimeUnit.NANOSECONDS.toMicros(waitedNs) * messages);
        count(inByTopic, topic, messages);
    }

    public void read(String topic, String group, int messages) {
        out.add(messages);
        count(outByReader, reader(topic, group), messages);
    }

    private static void count(Map<String, Series> table, String key, int messages) {
        Series series = table.get(key);
        if (series == null && table.size() < SERIES_MAX) {
            series = table.computeIfAbsent(key, name -> new Series());
        }
        if (series != null) {
            series.add(messages);
        }
    }

    /** Takes samples. */
    public void tick() {
        zones.tick();
        in.tick();
        out.tick();
        waitedUs.tick();
        inByTopic.values().forEach(Series::tick);
        outByReader.values().forEach(Series::tick);
        LocalDate today = today();
        Days before = days;
        if (!today.equals(before.today)) {
            days = new Days(today, in.total(), before.in, out.total(), before.out);
        }
    }

    public void forget(String topic) {
        zones.forget(topic);
        inByTopic.remove(topic);
        String prefix = reader(topic, "");
        outByReader.keySet().removeIf(reader -> reader.startsWith(prefix));
    }

    /** By zones of clients. */
    public ZoneTraffic zones() {
        return zones;
    }

    public LatencyHistogram sendLatencies() {
        return sendLatencies;
    }

    public Days days() {
        return days;
    }

    public Series in() {
        return in;
    }

    public Series out() {
        return out;
    }

    /**
     * How long a message waited for its acknowledgement, on the average of the last ten seconds.
     */
    public double latencyMs() {
        return waitedUs.lastTick() / US_PER_MS / Math.max(1, in.lastTick());
    }

    /** Messages stored in a topic; null when there were none. */
    public @Nullable Series in(String topic) {
        return inByTopic.get(topic);
    }

    /**
     * Messages that a consumer group got from a topic; null when there were none.
     *
     * @param reader {@code topic@group}
     */
    public @Nullable Series out(String reader) {
        return outByReader.get(reader);
    }

    /** Messages stored in a topic, on the average of the last ten seconds. */
    public double storedPerSecond(String topic) {
        return perSecond(inByTopic.get(topic));
    }

    /** Messages that a consumer group got from a topic, on the average of the last ten seconds. */
    public double readPerSecond(String topic, String group) {
        return perSecond(outByReader.get(reader(topic, group)));
    }

    private static double perSecond(@Nullable Series series) {
        return series == null ? 0 : (double) series.lastTick() / TICK_S;
    }

    static String reader(String topic, String group) {
        return topic + '@' + group;
    }
}
