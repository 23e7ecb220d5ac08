package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.store.QueueIndex;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Reports when a consumer group's POP request has another filter than the one before. Each such
 * request names its own filter, so a single mistyped one can skip the group's whole backlog.
 * Thread-safe.
 */
final class FilterChanges {
    private static final String ALARM = "FILTER_CHANGED";
    private static final long ALARM_MS = TimeUnit.HOURS.toMillis(1);

    /** At this number, all filters are forgotten and learned again. */
    private static final int READERS_MAX = 100_000;

    private final BrokerContext context;
    private final ReplicaAlarms alarms;
    private final Map<Reader, Known> filters = new ConcurrentHashMap<>();

    private record Reader(String group, int topic) {}

    /**
     * A reader's latest filter.
     *
     * @param text its beginning, for the alarm
     * @param quietUntilMs a further change does not replace the alarm, whose time is earlier
     */
    private record Known(int hash, String text, long quietUntilMs) {}

    FilterChanges(BrokerContext context, ReplicaAlarms alarms) {
        this.context = context;
        this.alarms = alarms;
    }

    /** Notes a request's filter. Call it before the request moves the group's offsets. */
    void observe(String group, TopicSettings topic, String filter, RemotingChannel client) {
        Reader reader = new Reader(group, topic.number());
        Known before = filters.get(reader);
        if (before != null && before.hash == filter.hashCode()) {
            return;
        }
        if (filters.size() >= READERS_MAX) {
            filters.clear();
        }
        long nowMs = context.clock().wallMs();
        long quietUntilMs = before == null ? 0 : before.quietUntilMs;
        boolean reports = before != null && nowMs >= quietUntilMs;
        Known next =
                new Known(
                        filter.hashCode(),
                        Names.printable(filter),
                        reports ? nowMs + ALARM_MS : quietUntilMs);
        filters.put(reader, next);
        if (before != null && reports) {
            report(
                    group,
                    topic,
                    "A client at %s changed the filter of consumer group %s on topic %s from '%s' to '%s'."
                            .formatted(
                                    client.remoteAddress().getHostString(),
                                    group,
                                    topic.name(),
                                    before.text,
                                    next.text));
        }
    }

    private void report(String group, TopicSettings topic, String change) {
        long nowMs = context.clock().wallMs();
        long[] unread =
                IntStream.range(0, topic.readQueues())
                        .mapToLong(id -> context.view().queues().unreadFrom(group, topic, id))
                        .toArray();
        if (!context.readers()
                .execute(() -> raise(group, change + resetAdvice(topic, unread, nowMs)))) {
            raise(group, change);
        }
    }

    /** Reads the disk. */
    private String resetAdvice(TopicSettings topic, long[] unread, long nowMs) {
        long oldestMs = nowMs;
        for (int id = 0; id < unread.length; id++) {
            QueueIndex queue = context.view().queue(topic, id);
            long offset = Math.max(unread[id], queue.minOffset());
            long storedMs =
                    offset < queue.nextOffset()
                            ? OffsetProcessor.at(queue, offset, StoredMessage::storeTimestamp)
                            : -1;
            oldestMs = storedMs > 0 ? Math.min(oldestMs, storedMs) : oldestMs;
        }
        return " To receive what the new filter skips, reset the group to %s."
                .formatted(Instant.ofEpochMilli(oldestMs).truncatedTo(ChronoUnit.SECONDS));
    }

    private void raise(String group, String message) {
        alarms.raise(new ReplicaAlarm(ALARM, group, 0, message), ALARM_MS);
    }
}
