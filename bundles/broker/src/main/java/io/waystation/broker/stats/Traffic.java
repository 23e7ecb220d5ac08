package io.waystation.broker.stats;

import io.waystation.internal.access.SystemGroups;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts the messages produced and consumed since the node started. Trace records count only for
 * their own topic, and the reads of tools only for their group, so that the totals are those of the
 * applications. Thread-safe.
 */
public final class Traffic {
    /** The interval in seconds at which {@link #tick} must be called. */
    public static final int TICK_S = 10;

    /**
     * The maximum number of topics, or pairs of topic and consumer group, that are counted
     * separately.
     */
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
    private final Map<String, Series> bytesByTopic = new ConcurrentHashMap<>();
    private final Map<String, Series> bytesByReader = new ConcurrentHashMap<>();
    private final Map<String, Series> sentBackByReader = new ConcurrentHashMap<>();
    private final Series repeats = new Series();
    private final Map<String, Series> repeatsByTopic = new ConcurrentHashMap<>();
    private final Map<String, Series> skippedByGroup = new ConcurrentHashMap<>();
    private final List<Map<String, Series>> tables =
            List.of(
                    inByTopic,
                    outByReader,
                    bytesByTopic,
                    bytesByReader,
                    sentBackByReader,
                    repeatsByTopic);
    private final RequestStatistics requests = new RequestStatistics();
    private final Acknowledgements acknowledgements = new Acknowledgements();
    private final Senders senders;
    private final RefusedSends refusedSends;
    private volatile Days days;

    /**
     * The message totals at the start of today and of yesterday.
     *
     * @param in the messages produced before today
     * @param inBefore the messages produced before yesterday
     * @param out the messages consumed before today
     * @param outBefore the messages consumed before yesterday
     */
    public record Days(LocalDate today, long in, long inBefore, long out, long outBefore) {}

    public Traffic(NodeClock clock, ZoneTraffic zones) {
        this.clock = clock;
        this.zones = zones;
        senders = new Senders(clock);
        refusedSends = new RefusedSends(clock);
        days = new Days(today(), 0, 0, 0, 0);
    }

    private LocalDate today() {
        return LocalDate.ofInstant(Instant.ofEpochMilli(clock.wallMs()), ZoneId.systemDefault());
    }

    /**
     * Counts a successful send.
     *
     * @param waitedNs the time from the request to its acknowledgement
     */
    public void stored(String topic, int messages, long bytes, long waitedNs) {
        count(inByTopic, topic, messages);
        count(bytesByTopic, topic, bytes);
        if (topic.equals(Names.TRACE_TOPIC)) {
            return;
        }
        requests.sent(bytes, waitedNs);
        in.add(messages);
        sendLatencies.record(waitedNs);
        waitedUs.add(TimeUnit.NANOSECONDS.toMicros(waitedNs) * messages);
    }

    /** Counts messages that were acknowledged, but not stored, because they are repeats. */
    public void repeated(String topic, int messages) {
        repeats.add(messages);
        count(repeatsByTopic, topic, messages);
    }

    public long repeatsOf(String topic) {
        return total(repeatsByTopic.get(topic));
    }

    /** Counts the messages that a consumer group has passed because its filter rejects them. */
    public void skipped(String group, long messages) {
        if (messages > 0) {
            count(skippedByGroup, group, messages);
        }
    }

    public long skippedBy(String group) {
        return total(skippedByGroup.get(group));
    }

    private static long total(@Nullable Series series) {
        return series == null ? 0 : series.total();
    }

    public void read(String topic, String group, int messages, long bytes) {
        String reader = reader(topic, group);
        if (!topic.equals(Names.TRACE_TOPIC) && !SystemGroups.contains(group)) {
            out.add(messages);
        }
        requests.fetched(true);
        count(outByReader, reader, messages);
        count(bytesByReader, reader, bytes);
    }

    /** Counts a pull or POP request that found no messages. */
    public void missed() {
        requests.fetched(false);
    }

    public void sentBack(String topic, String group) {
        count(sentBackByReader, reader(topic, group), 1);
    }

    /** Adds rates, sizes and latencies under the keys of RocketMQ's runtime information. */
    public void addTo(Map<String, String> table) {
        table.put("putTps", in.rates());
        table.put("getTransferredTps", out.rates());
        // RocketMQ 4.x uses this misspelled key.
        table.put("getTransferedTps", out.rates());
        requests.addTo(table, in.total());
    }

    private static void count(Map<String, Series> table, String key, long amount) {
        Series series = table.get(key);
        if (series == null && table.size() < SERIES_MAX) {
            series = table.computeIfAbsent(key, name -> new Series());
        }
        if (series != null) {
            series.add(amount);
        }
    }

    /** Samples all counters, and rolls the daily totals over when the date changes. */
    public void tick() {
        zones.tick();
        senders.tick();
        in.tick();
        out.tick();
        waitedUs.tick();
        requests.tick();
        acknowledgements.tick();
        tables.forEach(table -> table.values().forEach(Series::tick));
        LocalDate today = today();
        Days before = days;
        if (!today.equals(before.today)) {
            days = new Days(today, in.total(), before.in, out.total(), before.out);
        }
    }

    public void forget(String topic) {
        zones.forget(topic);
        senders.forget(topic);
        refusedSends.forget(topic);

        String prefix = reader(topic, "");
        for (Map<String, Series> table : tables) {
            table.keySet().removeIf(key -> key.equals(topic) || key.startsWith(prefix));
        }
    }

    /** Returns the traffic counters per client zone. */
    public ZoneTraffic zones() {
        return zones;
    }

    public RefusedSends refusedSends() {
        return refusedSends;
    }

    public Senders senders() {
        return senders;
    }

    public Acknowledgements acknowledgements() {
        return acknowledgements;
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

    /** Returns the number of messages that were acknowledged as repeats. */
    public long repeatsTotal() {
        return repeats.total();
    }

    public Series out() {
        return out;
    }

    /** Returns the average time from send to acknowledgement over the last ten seconds. */
    public double latencyMs() {
        return waitedUs.lastTick() / US_PER_MS / Math.max(1, in.lastTick());
    }

    /**
     * Returns a statistic by its RocketMQ name, or null if nothing was counted.
     *
     * @param key a topic or {@code topic@group}; a group for Waystation's {@code
     *     GROUP_FINISHED_NUMS}
     */
    public @Nullable Series series(String name, String key) {
        return switch (name) {
            case "TOPIC_PUT_NUMS" -> inByTopic.get(key);
            case "TOPIC_PUT_SIZE" -> bytesByTopic.get(key);
            case "GROUP_GET_NUMS" -> outByReader.get(key);
            case "GROUP_GET_SIZE" -> bytesByReader.get(key);
            case "SNDBCK_PUT_NUMS" -> sentBackByReader.get(key);
            case "GROUP_FINISHED_NUMS" -> acknowledgements.series(key);
            case "BROKER_PUT_NUMS" -> in;
            case "BROKER_GET_NUMS" -> out;
            default -> null;
        };
    }

    /** Returns the messages per second stored in a topic, averaged over the last ten seconds. */
    public double storedPerSecond(String topic) {
        return perSecond(inByTopic.get(topic));
    }

    /**
     * Returns the messages per second that a consumer group read from a topic, averaged over the
     * last ten seconds.
     */
    public double readPerSecond(String topic, String group) {
        return perSecond(outByReader.get(reader(topic, group)));
    }

    /** Returns the rate in the last ten seconds; 0 for a series that does not exist yet. */
    public static double perSecond(@Nullable Series series) {
        return series == null ? 0 : (double) series.lastTick() / TICK_S;
    }

    static String reader(String topic, String group) {
        return topic + '@' + group;
    }
}
