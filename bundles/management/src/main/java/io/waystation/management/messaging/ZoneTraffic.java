package io.waystation.management.messaging;

import io.waystation.internal.call.ReplicaCalls.ZoneCount;
import io.waystation.internal.call.ReplicaCalls.ZoneCounts;
import io.waystation.internal.route.ClientZones;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The last hour's traffic of one zone's clients on a local-first topic. A message counts as local
 * if the master that stored it, or the replica that served it, is in the clients' zone.
 *
 * @param zone the clients' zone, in lower case
 */
public record ZoneTraffic(String topic, String zone, Share written, Share read) {

    /**
     * A total message count, and how many of those messages stayed in the clients' zone.
     *
     * @param local the number of messages that stayed in the clients' zone
     */
    public record Share(long local, long all) {

        public static final Share NONE = new Share(0, 0);

        public Share and(Share other) {
            return new Share(local + other.local, all + other.all);
        }

        /** Returns the local share in percent, rounded down. {@code all} must not be 0. */
        public long percent() {
            return 100 * local / all;
        }
    }

    /** Sums the brokers' counters by topic and zone. */
    public static List<ZoneTraffic> of(Collection<ZoneCounts> brokers) {
        Map<String, ZoneTraffic> all = new TreeMap<>();
        for (ZoneCounts broker : brokers) {
            String zone = ClientZones.canonical(broker.zone());
            for (ZoneCount count : broker.counts()) {
                boolean isLocal = count.zone().equals(zone);
                all.merge(
                        count.topic() + "@" + count.zone(),
                        new ZoneTraffic(
                                count.topic(),
                                count.zone(),
                                share(count.written(), isLocal),
                                share(count.read(), isLocal)),
                        ZoneTraffic::and);
            }
        }
        return new ArrayList<>(all.values());
    }

    private static Share share(long messages, boolean isLocal) {
        return new Share(isLocal ? messages : 0, messages);
    }

    private ZoneTraffic and(ZoneTraffic other) {
        return new ZoneTraffic(topic, zone, written.and(other.written), read.and(other.read));
    }
}
