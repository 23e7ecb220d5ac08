package io.waystation.internal.call;

import io.waystation.internal.call.ReplicaCalls.Client;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.status.Latencies;
import io.waystation.internal.status.Latencies.Bucket;
import io.waystation.internal.status.RateLimitCounts;
import io.waystation.internal.status.ReplicaStatistics;
import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All that a rolling upgrade from 1.2.0, which has no {@link BrokerCall}s, needs of its requests.
 * The next release deletes this class.
 *
 * <p>The upgrade depends on the replicas' status, so that is translated in both directions. For any
 * other request, a master of the other release counts as unavailable.
 */
public final class PreviousRelease {
    /** The remark with which a broker refuses a {@linkplain #isRetired retired} request. */
    public static final String REFUSAL =
            "this broker has been upgraded; use the console of a node that has been upgraded too";

    /** The field of a request for runtime information that 1.2.0 must not find unanswered. */
    public static final String DRAIN_FIELD = "drainStatus";

    private static final Set<Integer> RETIRED_CODES =
            Set.of(
                    21600, 21610, 21611, 21612, 21613, 21614, 21615, 21616, 21620, 21621, 21646,
                    21650);

    /** REQUEST_CODE_NOT_SUPPORTED, and the SERVICE_NOT_AVAILABLE of a mirror site. */
    private static final Set<Integer> RESPONSES_TO_A_CALL = Set.of(3, 14);

    private static final String PREFIX = "waystation.";
    private static final String RATE_LIMIT = PREFIX + "rateLimit.";

    private PreviousRelease() {}

    /**
     * Returns whether a call has replaced a request code. It must be refused as unavailable,
     * because 1.2.0 takes an unsupported request for an empty result.
     */
    public static boolean isRetired(int requestCode) {
        return RETIRED_CODES.contains(requestCode);
    }

    /** Returns whether a call's response code may come from a broker of 1.2.0. */
    public static boolean mayHaveResponded(int responseCode) {
        return RESPONSES_TO_A_CALL.contains(responseCode);
    }

    /** Adds what a console of 1.2.0 reads of a status, besides RocketMQ's keys and the alarms. */
    public static void addStatus(Map<String, String> table, BrokerStatus status) {
        ReplicaStatistics statistics = status.statistics();
        put(table, "node", status.node());
        put(table, "zone", status.zone());
        put(table, "strategy", status.strategy());
        put(table, "minInSync", status.minInSync());
        put(table, "role", status.role());
        put(table, "term", status.term().value());
        put(table, "master", status.master());
        put(table, "inSync", String.join(",", status.inSync()));
        put(table, "committed", status.committed());
        put(table, "appended", status.appended());
        put(table, "holes", status.gapBytes());
        put(table, "heapRatio", statistics.heapRatio());
        put(table, "latencyMs", statistics.latencyMs());
        put(table, "repeats", statistics.repeats());
        statistics
                .rateLimits()
                .forEach((limit, counts) ->
                        table.put(
                                RATE_LIMIT + limit,
                                counts.delayed()
                                        + " "
                                        + counts.refused()
                                        + " "
                                        + counts.isActive()));
        StringBuilder latencies = new StringBuilder().append(statistics.latencies().sumUs());
        for (Bucket bucket : statistics.latencies().buckets()) {
            latencies.append(' ').append(bucket.boundUs()).append(' ').append(bucket.count());
        }
        put(table, "sendLatencyUs", latencies);
    }

    /** Adds the clients, without which a console of 1.2.0 would show that none is rejected. */
    public static void addClients(Map<String, String> table, List<Client> clients) {
        for (Client client : clients) {
            table.put(
                    "client " + client.id(),
                    client.address() + "\t" + client.accessKey() + "\t" + client.refusal());
        }
    }

    private static void put(Map<String, String> table, String name, Object value) {
        table.put(PREFIX + name, value.toString());
    }

    /** Reads the status in the runtime information of a broker of either release. */
    public static BrokerStatus status(Map<String, String> table) {
        return new BrokerStatus(
                text(table, "node"),
                text(table, "zone"),
                text(table, "strategy"),
                (int) number(table, "minInSync", 0),
                text(table, "role"),
                new Term(number(table, "term", 0)),
                text(table, "master"),
                Stream.of(text(table, "inSync").split(",", -1))
                        .filter(name -> !name.isEmpty())
                        .toList(),
                number(table, "committed", -1),
                number(table, "appended", -1),
                number(table, "holes", 0),
                new ReplicaStatistics(
                        first(table, "putTps"),
                        first(table, "getTransferredTps"),
                        first(table, "commitLogDiskRatio"),
                        first(table, PREFIX + "heapRatio"),
                        first(table, PREFIX + "latencyMs"),
                        first(table, "msgPutTotalTodayNow"),
                        first(table, "msgGetTotalTodayNow"),
                        number(table, "repeats", 0),
                        first(table, "waitingSendBytes"),
                        latencies(table),
                        rateLimits(table)),
                ReplicaAlarm.listIn(table));
    }

    private static Latencies latencies(Map<String, String> table) {
        String[] parts = text(table, "sendLatencyUs").split(" ", -1);
        List<Bucket> buckets = new ArrayList<>();
        for (int i = 1; i + 1 < parts.length; i += 2) {
            buckets.add(new Bucket(Double.parseDouble(parts[i]), Long.parseLong(parts[i + 1])));
        }
        return new Latencies((long) first(table, PREFIX + "sendLatencyUs"), buckets);
    }

    private static Map<String, RateLimitCounts> rateLimits(Map<String, String> table) {
        Map<String, RateLimitCounts> limits = new HashMap<>();
        table.forEach((key, value) -> {
            if (key.startsWith(RATE_LIMIT)) {
                String[] parts = value.split(" ", -1);
                limits.put(
                        key.substring(RATE_LIMIT.length()),
                        new RateLimitCounts(
                                Long.parseLong(parts[0]),
                                Long.parseLong(parts[1]),
                                Boolean.parseBoolean(parts[2])));
            }
        });
        return limits;
    }

    private static String text(Map<String, String> table, String name) {
        return table.getOrDefault(PREFIX + name, "");
    }

    private static long number(Map<String, String> table, String name, long ifAbsent) {
        String value = text(table, name);
        return value.isEmpty() ? ifAbsent : Long.parseLong(value);
    }

    /** A rate has one number for each time window, and the first is for the shortest. */
    private static double first(Map<String, String> table, String key) {
        String value = table.getOrDefault(key, "").strip();
        return value.isEmpty() ? 0 : Double.parseDouble(value.split(" ", -1)[0]);
    }
}
