package io.waystation.management.messaging;

import io.waystation.management.connect.ReplicaFacts;
import io.waystation.spi.route.ClientZones;
import io.waystation.spi.status.BrokerStatus;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What clients in a zone have written and read of a topic that is local first, in the last hour,
 * and how much of it at broker groups whose master, or replica that was read from, is in the same
 * zone.
 *
 * @param zone of the clients, in small letters
 */
public record ZoneTraffic(String topic, String zone, Share written, Share read) {

    /**
     * Messages.
     *
     * @param local those that stayed in their zone
     */
    public record Share(long local, long all) {

        public static final Share NONE = new Share(0, 0);

        public Share and(Share other) {
            return new Share(local + other.local, all + other.all);
        }

        /** So many of a hundred, 100 only if it was all; there has to be something. */
        public long percent() {
            return 100 * local / all;
        }
    }

    /** Of what brokers have counted, by topic and zone. */
    public static List<ZoneTraffic> of(Collection<ReplicaFacts> brokers) {
        Map<String, ZoneTraffic> all = new TreeMap<>();
        for (ReplicaFacts broker : brokers) {
            String zone = ClientZones.canonical(broker.zone());
            for (BrokerStatus.ZoneCount count : broker.status().zoneCounts()) {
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
