package io.waystation.internal.status;

import io.waystation.internal.status.BrokerStatus.Client;
import io.waystation.internal.status.BrokerStatus.ZoneCount;
import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decodes a broker's runtime information. The keys must not change, because released versions use
 * them.
 */
record StatusDecoder(Map<String, String> table) {
    private static final String PREFIX = "waystation.";
    private static final String CLIENT = "client ";

    BrokerStatus decode() {
        return new BrokerStatus(
                text("node"),
                text("zone"),
                text("strategy"),
                (int) number("minInSync", 0),
                text("role"),
                new Term(number("term", 0)),
                text("master"),
                Stream.of(text("inSync").split(",", -1)).filter(name -> !name.isEmpty()).toList(),
                number("committed", -1),
                number("appended", -1),
                number("holes", 0),
                statistics(),
                ReplicaAlarm.listIn(table),
                clients(),
                zoneCounts());
    }

    private ReplicaStatistics statistics() {
        return new ReplicaStatistics(
                first("putTps"),
                first("getTransferredTps"),
                first("putMessageTimesTotal"),
                first("commitLogDiskRatio"),
                first(PREFIX + "heapRatio"),
                first(PREFIX + "latencyMs"),
                first("msgPutTotalTodayNow"),
                first("msgGetTotalTodayNow"),
                first("waitingSendBytes"),
                text("sendLatencyUs"),
                RateLimitCounts.listIn(table));
    }

    private List<Client> clients() {
        return table.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(CLIENT))
                .map(this::client)
                .toList();
    }

    private Client client(Map.Entry<String, String> entry) {
        String[] parts = entry.getValue().split("\t", 3);
        String id = entry.getKey().substring(CLIENT.length());
        return new Client(
                id, parts[0], parts[1], Text.decode(parts[2], text("refusalCodes " + id)));
    }

    private List<ZoneCount> zoneCounts() {
        return table.entrySet().stream()
                .filter(entry -> isZoneCount(entry.getKey()))
                .map(StatusDecoder::zoneCount)
                .toList();
    }

    /**
     * Returns whether a key has the form {@code topic@zone}. Keys of clients and alarms are
     * excluded, because they can also contain an at sign.
     */
    private static boolean isZoneCount(String key) {
        return key.indexOf('@') > 0 && !key.startsWith(CLIENT) && !key.startsWith(PREFIX);
    }

    private static ZoneCount zoneCount(Map.Entry<String, String> entry) {
        String[] names = entry.getKey().split("@", 2);
        String[] counts = entry.getValue().split(" ", -1);
        return new ZoneCount(
                names[0], names[1], Long.parseLong(counts[0]), Long.parseLong(counts[1]));
    }

    private String text(String name) {
        return table.getOrDefault(PREFIX + name, "");
    }

    private long number(String name, long ifAbsent) {
        String value = text(name);
        return value.isEmpty() ? ifAbsent : Long.parseLong(value);
    }

    /**
     * Returns the first of the space-separated numbers in a key's value. A rate has one number per
     * time window, and the first is for the shortest window.
     */
    private double first(String key) {
        String value = table.getOrDefault(key, "").strip();
        return value.isEmpty() ? 0 : Double.parseDouble(value.split(" ", -1)[0]);
    }
}
